/**
 * Jangada's own backup format, with its writer and its verifying reader, and the stream and the
 * spool that serve both formats. Read {@link io.jangada.server.backup.BackupLayout}, {@link
 * io.jangada.server.backup.BackupHeader}, {@link io.jangada.server.backup.BackupWriter} and {@link
 * io.jangada.server.backup.BackupFile} in that order.
 */
@NullMarked
package io.jangada.server.backup;

import org.jspecify.annotations.NullMarked;
