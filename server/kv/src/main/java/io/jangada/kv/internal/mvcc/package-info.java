/** Pins and sizes, which the storage and its readers share. */
@NullMarked
package io.jangada.kv.internal.mvcc;

import org.jspecify.annotations.NullMarked;
