/**
 * A member's work on the target: it chooses a timeline, fences clones, uploads changes and full
 * backups, reads them back, and deletes expired ones. Start with {@link
 * io.jangada.backup.archive.upload.BackupUploader}.
 */
@NullMarked
package io.jangada.backup.archive.upload;

import org.jspecify.annotations.NullMarked;
