/**
 * Continuous backup. Every member records the commands that it applies in a {@link
 * io.jangada.server.archive.ChangeSpool}, the leader's {@link
 * io.jangada.server.archive.BackupUploader} copies them to a target beside full backups, and {@link
 * io.jangada.server.archive.Replay} rebuilds the store of any moment from those files.
 */
@NullMarked
package io.jangada.server.archive;

import org.jspecify.annotations.NullMarked;
