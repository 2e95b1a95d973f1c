/** Rebuilds a corrupt engine from what is still readable. */
@NullMarked
package io.jangada.database.internal.salvage;

import org.jspecify.annotations.NullMarked;
