/**
 * The file format of bbolt, the B+tree in which etcd stores its data. Start with {@link
 * io.jangada.server.bbolt.BboltFormat}. This package knows nothing of what etcd puts into the file.
 */
@NullMarked
package io.jangada.server.bbolt;

import org.jspecify.annotations.NullMarked;
