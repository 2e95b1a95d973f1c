package io.jangada.server.etcd.maintenance;

import io.jangada.server.backup.BackupFormat;

import java.nio.file.Path;

/**
 * How a member makes backups.
 *
 * @param format the format for a call that asks for none
 * @param storeDirectory where the storage engine is, which may be another disk
 */
public record BackupSettings(BackupFormat format, Path dataDirectory, Path storeDirectory) {}
