/**
 * Continuous backup. Every member records the commands that it applies in a {@link
 * io.jangada.backup.archive.ChangeSpool}, the leader's {@link
 * io.jangada.backup.archive.BackupUploader} copies them to a target beside full backups, and {@link
 * io.jangada.backup.archive.Replay} rebuilds the store of any moment from those files.
 */
@NullMarked
package io.jangada.backup.archive;

import org.jspecify.annotations.NullMarked;
