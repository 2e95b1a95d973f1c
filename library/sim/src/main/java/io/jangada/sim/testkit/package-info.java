/**
 * Tests an application's state machine in a simulated cluster. Start at {@link Simulation}.
 *
 * <p>The public types of this package are stable API.
 */
@NullMarked
package io.jangada.sim.testkit;

import org.jspecify.annotations.NullMarked;
