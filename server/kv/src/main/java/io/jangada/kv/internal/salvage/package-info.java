/** Reads a store whose engine is partly corrupt. */
@NullMarked
package io.jangada.kv.internal.salvage;

import org.jspecify.annotations.NullMarked;
