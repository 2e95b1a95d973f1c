package io.jangada.sim.internal.script;

import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Minimises a script while it still violates the same invariant. It tries instant disks, default
 * settings, fewer servers and fewer steps.
 */
public final class ScriptMinimizer {
    /** Scripts of up to this many steps are also tried without each pair of steps. */
    private static final int PAIR_SEARCH_STEPS_MAX = 80;

    private final String invariant;
    private final BooleanSupplier stop;
    private ScriptRun minimal;

    private ScriptMinimizer(ScriptRun run, String invariant, BooleanSupplier stop) {
        this.minimal = run;
        this.invariant = invariant;
        this.stop = stop;
    }

    /**
     * Returns the minimised run, or null if {@code script} does not violate {@code invariant}. No
     * remaining step can be removed, unless {@code stop} ended the search early.
     */
    public static @Nullable ScriptRun minimize(
            StepScript script, String invariant, BooleanSupplier stop) {
        ScriptRun whole = script.run();
        if (!whole.violates(invariant)) {
            return null;
        }
        ScriptMinimizer search = new ScriptMinimizer(whole, invariant, stop);
        int steps;
        do {
            steps = search.steps();
            search.simplify();
            search.removeServers();
            search.removeSteps();
            search.removeCausalChains();
            search.removePairs();
        } while (search.steps() < steps && !stop.getAsBoolean());
        return search.minimal;
    }

    private int steps() {
        return minimal.executedSteps().size();
    }

    private boolean tryCandidate(StepScript script) {
        if (stop.getAsBoolean()) {
            return false;
        }
        ScriptRun run = script.run();
        if (!run.violates(invariant)) {
            run = new ScriptedCluster(script, /* byPosition= */ true, null).run();
        }
        if (!run.violates(invariant)) {
            return false;
        }
        minimal = run;
        return true;
    }

    /**
     * Keeps slow disks for I9, because instant disks would hide a message that is sent too early.
     */
    private void simplify() {
        if (!minimal.script().instantDisk() && !invariant.equals("I9")) {
            tryCandidate(minimal.executedScript().withInstantDisk());
        }
        if (!minimal.script().settings().equals(StepScript.DEFAULT_SETTINGS)) {
            tryCandidate(minimal.executedScript().withSettings(StepScript.DEFAULT_SETTINGS));
        }
        List<ScriptStep> steps = new ArrayList<>(minimal.executedScript().steps());
        steps.replaceAll(step ->
                step instanceof ScriptStep.Propose(var at, var sizes)
                        ? new ScriptStep.Propose(at, Sizes.of(1))
                        : step);
        tryCandidate(minimal.script().withSteps(steps));
    }

    private void removeServers() {
        for (int server = minimal.script().servers(); server > 0; server--) {
            if (minimal.script().servers() > 1) {
                tryCandidate(minimal.executedScript().withoutServer(new ServerId(server)));
            }
        }
    }

    private void removeSteps() {
        StepScript script = minimal.executedScript();
        tryCandidate(script);
        DeltaDebugger.minimize(
                script.steps(), steps -> tryCandidate(minimal.script().withSteps(steps)));
    }

    /**
     * Tries to remove each step together with all deliveries that it causes, directly or
     * indirectly.
     */
    private void removeCausalChains() {
        for (int first = 0; first < steps(); ) {
            TreeSet<Integer> removed = new TreeSet<>(List.of(first));
            for (int i = first + 1; i < steps(); i++) {
                SentMessage envelope = minimal.executedSteps().get(i).envelope();
                if (envelope != null && removed.contains(envelope.sentAt)) {
                    removed.add(i);
                }
            }
            if (!tryCandidate(without(removed))) {
                first++;
            }
        }
    }

    private void removePairs() {
        for (int first = 0; first < steps() && steps() <= PAIR_SEARCH_STEPS_MAX; first++) {
            for (int second = first + 1; second < steps(); second++) {
                tryCandidate(without(Set.of(first, second)));
            }
        }
    }

    private StepScript without(Set<Integer> removed) {
        StepScript plain = minimal.executedScript();
        IntStream kept = IntStream.range(0, steps()).filter(i -> !removed.contains(i));
        return plain.withSteps(kept.mapToObj(plain.steps()::get).toList());
    }
}
