package io.jangada.simtools.seed;

import io.jangada.sim.check.Violation;
import io.jangada.sim.internal.script.DeltaDebugger;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.world.Fault;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Shrinks a failing scene to a minimal one that violates the same invariant. It drops the faults
 * after the failure, removes more by {@link DeltaDebugger delta debugging}, reduces the clients and
 * keys, and then removes faults again. Random streams are independent, so the rest of the run stays
 * much as it was.
 */
public final class SceneShrinker {
    private final Function<Scene, @Nullable Violation> runner;
    private final String invariant;
    private final BooleanSupplier stop;
    private Scene smallest;
    private int runs;

    private SceneShrinker(
            Function<Scene, @Nullable Violation> runner,
            Scene scene,
            Violation violation,
            BooleanSupplier stop) {
        this.runner = runner;
        this.smallest = scene;
        this.invariant = violation.invariant();
        this.stop = stop;
    }

    /** The smallest failing scene, and how many runs it took to find. */
    public record ShrinkResult(Scene scene, int runs) {}

    /**
     * Shrinks until the scene gets no smaller, or {@code stop} returns true.
     *
     * @param runner runs a scene and returns its first violation
     * @param failedAt the virtual time, in nanoseconds, at which {@code scene} failed with {@code
     *     violation}
     */
    public static ShrinkResult shrink(
            Function<Scene, @Nullable Violation> runner,
            Scene scene,
            long failedAt,
            Violation violation,
            BooleanSupplier stop) {
        SceneShrinker shrinker = new SceneShrinker(runner, scene, violation, stop);
        shrinker.dropFaultsAfter(failedAt);
        shrinker.reduceFaults();
        shrinker.reduceClientsAndKeys();
        shrinker.reduceFaults();
        return new ShrinkResult(shrinker.smallest, shrinker.runs);
    }

    /**
     * Runs {@code smaller}, and keeps it as the smallest scene if it violates the same invariant.
     */
    private boolean tryScene(Scene smaller) {
        if (stop.getAsBoolean()) {
            return false;
        }
        runs++;
        Violation violation = runner.apply(smaller);
        boolean same = violation != null && violation.invariant().equals(invariant);
        if (same) {
            smallest = smaller;
        }
        return same;
    }

    private void dropFaultsAfter(long failedAt) {
        List<Fault> before =
                smallest.troubles().stream().filter(trouble -> trouble.at() <= failedAt).toList();
        tryScene(smallest.with(before));
    }

    private void reduceFaults() {
        DeltaDebugger.minimize(smallest.troubles(), rest -> tryScene(smallest.with(rest)));
    }

    private void reduceClientsAndKeys() {
        while (smallest.load().clients() > 1
                && tryScene(smallest.withClients(smallest.load().clients() / 2))) {}
        while (smallest.load().keys() > 1
                && tryScene(smallest.withKeys(smallest.load().keys() / 2))) {}
    }
}
