/** Versions of keys, pins and reads at a revision, whichever storage holds them. */
@NullMarked
package io.jangada.kv.internal.mvcc;

import org.jspecify.annotations.NullMarked;
