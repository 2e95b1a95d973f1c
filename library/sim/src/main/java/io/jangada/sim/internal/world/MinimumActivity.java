package io.jangada.sim.internal.world;

import io.jangada.sim.world.World;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * The minimum activity required of a run whose fault phase lasts a minute or more, because a run in
 * which little happens proves little. Clients keep working until it is reached. A run that has lost
 * its majority for good is exempt, because it cannot commit writes.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public final class MinimumActivity {
    /**
     * The shortest fault phase to which the minimum applies, and the minimum length of such a run.
     */
    public static final long LENGTH_NANOS = 60_000_000_000L;

    public static final long EVENTS = 20_000;
    public static final long WRITES = 100;

    /** The first leader and one change of leader. */
    public static final long LEADERS = 2;

    /** The clients stop after this much extra time, even if the minimum is not reached. */
    public static final long EXTENSION_MAX_NANOS = 600_000_000_000L;

    /** The coverage counters of the two cases in which a run cannot heal and need not. */
    public static final String NO_MAJORITY = "no majority left";

    public static final String EXCUSED =
            "excused: a majority has a tail that only a leader repairs";

    private MinimumActivity() {}

    public static boolean isReached(long events, long acknowledged) {
        return events >= EVENTS && acknowledged >= WRITES;
    }

    /**
     * Returns a description of the minimums that {@code run} missed, or null if it missed none or
     * is exempt.
     */
    public static @Nullable String shortfall(World.Run run) {
        if (run.coverage().of(NO_MAJORITY) + run.coverage().of(EXCUSED) > 0) {
            return null;
        }
        List<String> missed = new ArrayList<>();
        if (run.nanos() < LENGTH_NANOS) {
            missed.add("%.1f simulated seconds".formatted((double) run.nanos() / 1e9));
        }
        if (run.events() < EVENTS) {
            missed.add(run.events() + " events");
        }
        if (run.acknowledged() < WRITES) {
            missed.add(run.acknowledged() + " writes acknowledged");
        }
        if (run.leaders() < LEADERS) {
            missed.add(run.leaders() + " leaders elected");
        }
        return missed.isEmpty()
                ? null
                : "seed %d reached only %s".formatted(run.seed(), String.join(", ", missed));
    }
}
