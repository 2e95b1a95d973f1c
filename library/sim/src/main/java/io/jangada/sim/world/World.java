package io.jangada.sim.world;

import io.jangada.sim.check.Violation;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/**
 * One deterministic simulation of a cluster: a phase with faults, then a phase without, in which
 * the cluster must heal. {@code Draw.world} creates one. Not thread-safe; one object serves one
 * run.
 *
 * @param <R> the state machine's result type
 */
public interface World<R> {
    /**
     * The result of a run.
     *
     * @param violation the first violation, or null if the run passed
     * @param events the number of simulated events
     * @param nanos the virtual time at the end, in nanoseconds
     * @param checks the number of invariant checks
     * @param leaders the number of leaders elected
     * @param acknowledged the number of acknowledged writes
     * @param trace a hash of the order and the times of events; the same code and seed give the
     *     same hash
     */
    record Run(
            long seed,
            @Nullable Violation violation,
            long events,
            long nanos,
            long checks,
            long leaders,
            long acknowledged,
            long trace,
            Coverage coverage) {}

    /** Passes one line to {@code reader} for each event of the run. Returns this object. */
    World<R> withTrace(Consumer<String> reader);

    /**
     * Runs the simulation on the calling thread, to the end or to the first violation. Call it
     * once.
     */
    Run run();
}
