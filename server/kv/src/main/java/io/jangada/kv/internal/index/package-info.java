/** The counted index of a store on disk: how many live keys each block of the key space has. */
@NullMarked
package io.jangada.kv.internal.index;

import org.jspecify.annotations.NullMarked;
