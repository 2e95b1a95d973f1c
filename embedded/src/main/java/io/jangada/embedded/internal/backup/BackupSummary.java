package io.jangada.embedded.internal.backup;

/**
 * What is known of a backup once it has been written or read to its end.
 *
 * @param stateBytes the size of the state machine's snapshot
 * @param sha256 the hash at the end of the file, in hexadecimal
 */
public record BackupSummary(BackupHeader header, long stateBytes, String sha256) {}
