/** The {@code playground} command, started by {@link Main}. The subpackages do the work. */
@NullMarked
package io.jangada.playground;

import org.jspecify.annotations.NullMarked;
