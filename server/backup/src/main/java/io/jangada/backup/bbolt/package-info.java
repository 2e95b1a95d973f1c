/**
 * The file format of bbolt, the B+tree in which etcd stores its data. Start with {@link
 * io.jangada.backup.bbolt.BboltFormat}. This package knows nothing of what etcd puts into the file.
 */
@NullMarked
package io.jangada.backup.bbolt;

import org.jspecify.annotations.NullMarked;
