/**
 * Where a continuous backup keeps its files: the interface {@link
 * io.jangada.backup.archive.targets.BackupTarget}, the target in a directory, and the encryption
 * and retries of any target. This package does not interpret the files.
 */
@NullMarked
package io.jangada.backup.archive.targets;

import org.jspecify.annotations.NullMarked;
