/**
 * The server's own backup format, as a codec for the library's reader and writer, and the stream
 * and the spool that also serve etcd's format. Start with {@link
 * io.jangada.backup.StoreBackupHeader}.
 */
@NullMarked
package io.jangada.backup;

import org.jspecify.annotations.NullMarked;
