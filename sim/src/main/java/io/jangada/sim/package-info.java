/**
 * The command line of the simulator, the model checker and the scoreboard, started by {@link Main}.
 * The subpackages do the work, and those that make up a run start no thread and read no clock.
 */
@NullMarked
package io.jangada.sim;

import org.jspecify.annotations.NullMarked;
