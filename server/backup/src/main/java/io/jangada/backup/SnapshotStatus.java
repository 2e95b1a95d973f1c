package io.jangada.backup;

/**
 * The figures that {@code snapshot status} prints.
 *
 * @param version the storage version; empty for a snapshot of etcd before 3.6
 */
public record SnapshotStatus(int hash, long revision, long keys, long bytes, String version) {}
