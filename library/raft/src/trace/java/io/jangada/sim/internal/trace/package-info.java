/**
 * The text format of Raft traces. It is not part of the released {@code raft} artifact: the tests
 * of {@code raft} and the simulator each compile this source, so that both print a scenario
 * identically.
 */
@NullMarked
package io.jangada.sim.internal.trace;

import org.jspecify.annotations.NullMarked;
