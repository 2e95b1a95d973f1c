/** Moves the store of cluster version 1 from the heap into an engine. */
@NullMarked
package io.jangada.database.internal.legacy;

import org.jspecify.annotations.NullMarked;
