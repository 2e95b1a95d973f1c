/**
 * Runs a real standby cluster under the simulator's faults, against a model of its source. Start
 * with {@link io.jangada.simtools.standby.StandbySimulation}.
 */
@NullMarked
package io.jangada.simtools.standby;

import org.jspecify.annotations.NullMarked;
