/** The storage on the heap, which the server needs only for cluster version 1. */
@NullMarked
package io.jangada.kv.internal.heap;

import org.jspecify.annotations.NullMarked;
