package io.jangada.simtools.seed;

import io.jangada.sim.check.Violation;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * Runs the simulation of each seed. The mutation tests call it by reflection in another class
 * loader, so one entry point takes only JDK types.
 */
public final class SeedRunner {
    /** The default length of the fault phase, in nanoseconds. */
    public static final long FAULT_PHASE_NANOS = 60_000_000_000L;

    private SeedRunner() {}

    /** Runs one seed of a family with the key-value workload. */
    public static World.Run run(Family family, long seed) {
        RunPlan plan = SeedSelection.of(family).plans(seed).getFirst();
        return plan.world(SceneGenerator.scene(family, seed, FAULT_PHASE_NANOS)).run();
    }

    /**
     * Runs {@code seeds} seeds, starting at {@code firstSeed}, until one fails. Returns null if
     * none does, and otherwise the violation in the form {@code I8 seed 17: sentence}.
     *
     * @param selection see {@link SeedSelection#parse}
     */
    public static @Nullable String run(String selection, long firstSeed, int seeds) {
        SeedSelection chosen = SeedSelection.parse(selection);
        return findViolation(
                firstSeed,
                seeds,
                seed ->
                        chosen.plans(seed).stream()
                                .map(plan ->
                                        plan.world(
                                                        SceneGenerator.scene(
                                                                chosen.family(),
                                                                seed,
                                                                FAULT_PHASE_NANOS))
                                                .run()));
    }

    /** Like {@link #run(String, long, int)}, for any runs of a seed. */
    public static @Nullable String findViolation(
            long firstSeed, int seeds, LongFunction<Stream<World.Run>> runs) {
        for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
            Violation violation =
                    runs.apply(seed)
                            .map(World.Run::violation)
                            .filter(Objects::nonNull)
                            .findFirst()
                            .orElse(null);
            if (violation != null) {
                return "%s seed %d: %s"
                        .formatted(violation.invariant(), seed, violation.sentence());
            }
        }
        return null;
    }
}
