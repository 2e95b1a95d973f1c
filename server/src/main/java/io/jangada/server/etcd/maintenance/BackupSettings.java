package io.jangada.server.etcd.maintenance;

import io.jangada.server.backup.BackupFormat;

import java.nio.file.Path;

/**
 * How a member makes backups.
 *
 * @param format the format for a call that asks for none
 * @param spoolDirectory where a backup is kept while its client reads it
 */
public record BackupSettings(BackupFormat format, Path spoolDirectory) {}
