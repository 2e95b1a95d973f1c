/** The simulation of Lock and Campaign calls. Start with {@link LockLoad}. */
@NullMarked
package io.jangada.simtools.locks;

import org.jspecify.annotations.NullMarked;
