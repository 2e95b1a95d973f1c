/**
 * Reproduces a failure with Raft cores alone. It records their inputs, minimises them to the fewest
 * steps that still violate the invariant, and prints the result as a diagram and as a scenario that
 * the tests of the {@code raft} module can run.
 *
 * <p>Read in this order: {@code ScriptStep} (what can happen), {@code ScriptedCluster} (executes
 * steps and checks the invariants), {@code ScriptRun}, {@code ScenarioWriter} and {@code
 * SpaceTimeDiagram} (the result and its formats), {@code TickTranslator} and {@code ScriptRecorder}
 * (how the steps are derived from a run of whole members).
 */
@NullMarked
package io.jangada.sim.internal.script;

import org.jspecify.annotations.NullMarked;
