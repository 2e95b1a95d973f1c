package io.jangada.sim.internal.world;

import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A liveness condition of a workload or an extension, which the healing phase awaits once the
 * clients are idle.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public interface HealingGoal {
    /** The id under which a timeout is reported. */
    String invariant();

    /**
     * Returns what is still missing, as a clause that follows "waiting until", or null.
     *
     * @param participants the members that must take part in the healing phase
     */
    @Nullable String missing(List<ServerId> participants);

    /**
     * The time that a configured rate limit adds to the goal's time limit. The healing phase asks
     * again at each step.
     */
    default long allowanceNanos() {
        return 0;
    }

    /** Called once, when nothing is missing any more. */
    default void onReached() {}
}
