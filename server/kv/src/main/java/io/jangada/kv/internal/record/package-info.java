/** The records of a store in its engine: their format, reading and buffered writing. */
@NullMarked
package io.jangada.kv.internal.record;

import org.jspecify.annotations.NullMarked;
