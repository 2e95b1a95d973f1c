/**
 * Continuous backup. Every member records the commands that it applies in a {@link
 * io.jangada.backup.archive.spool.ChangeSpool}, the leader's {@link
 * io.jangada.backup.archive.upload.BackupUploader} copies them to a target beside full backups, and
 * {@link io.jangada.backup.archive.restore.Replay} rebuilds the store of any moment from those
 * files.
 *
 * <p>{@link io.jangada.backup.archive.BackupTargets} opens the target that a user names.
 */
@NullMarked
package io.jangada.backup.archive;

import org.jspecify.annotations.NullMarked;
