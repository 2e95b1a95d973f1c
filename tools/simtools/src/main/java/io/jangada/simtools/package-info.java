/**
 * The command line of the simulator and the model checker, started by {@link Main}. The subpackages
 * and the module {@code sim} do the work.
 */
@NullMarked
package io.jangada.simtools;

import org.jspecify.annotations.NullMarked;
