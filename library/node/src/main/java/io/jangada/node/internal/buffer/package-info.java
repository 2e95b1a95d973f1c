/** Collects the bytes of a snapshot, which arrive in chunks of any size. */
@NullMarked
package io.jangada.node.internal.buffer;

import org.jspecify.annotations.NullMarked;
