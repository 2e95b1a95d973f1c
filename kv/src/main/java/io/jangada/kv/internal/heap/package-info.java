/** The storage on the heap, which a member uses only at cluster version 1. */
@NullMarked
package io.jangada.kv.internal.heap;

import org.jspecify.annotations.NullMarked;
