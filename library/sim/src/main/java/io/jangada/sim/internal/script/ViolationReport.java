package io.jangada.sim.internal.script;

import io.jangada.sim.check.Violation;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Formats a violation as a minimal scenario of Raft cores, or explains why the cores alone do not
 * reproduce it.
 */
public final class ViolationReport {
    /** The number of final steps drawn for a run that has no scenario. */
    private static final int ROWS = 60;

    private ViolationReport() {}

    /** The invariants that can be violated and checked with cores alone. */
    private static final Set<String> CORE_INVARIANTS =
            Set.of("I1", "I2", "I3", "I4", "I5", "I6", "I7", "I8", "I9", "I10", "I11", "I23");

    /**
     * Returns the minimised run of the recorded steps, or null if cores alone do not reproduce the
     * violation.
     */
    public static @Nullable ScriptRun minimize(
            ScriptRecorder recorder, Violation violation, BooleanSupplier stop) {
        return recorder.unreproducible() == null
                ? ScriptMinimizer.minimize(recorder.script(), violation.invariant(), stop)
                : null;
    }

    /**
     * Formats the shortest scenario derived from {@code script}, or the whole script if replaying
     * it does not violate the same invariant.
     */
    public static List<String> lines(StepScript script, Violation violation) {
        String invariant = violation.invariant();
        for (StepScript each : List.of(script.withExplicitPreVotes(), script)) {
            ScriptRun minimal = ScriptMinimizer.minimize(each, invariant, () -> false);
            if (minimal != null) {
                return lines(minimal);
            }
        }
        List<String> lines = new ArrayList<>();
        lines.add(
                "replaying these steps on cores alone does not violate %s; all steps follow:"
                        .formatted(invariant));
        lines.addAll(lines(script.run()));
        return lines;
    }

    /** Formats the scenario and its diagram. */
    public static List<String> lines(ScriptRun run) {
        List<String> lines = new ArrayList<>();
        lines.add(
                "as a scenario for the tests of the raft module, %d commands:"
                        .formatted(run.executedSteps().size()));
        lines.add("");
        lines.addAll(ScenarioWriter.lines(run));
        lines.add("");
        lines.addAll(
                SpaceTimeDiagram.lines(
                        run.script().servers(), run.executedSteps(), run.violation()));
        return lines;
    }

    /** Explains why there is no scenario, and draws the last steps of the run. */
    public static List<String> lines(ScriptRecorder recorder, Violation violation) {
        List<String> lines = new ArrayList<>();
        String reason = recorder.unreproducible();
        if (!CORE_INVARIANTS.contains(violation.invariant())) {
            lines.add(
                    "no scenario: %s cannot be checked with Raft cores alone"
                            .formatted(violation.invariant()));
        } else if (reason == null) {
            lines.add(
                    "no scenario: with the same inputs the cores alone do not violate %s, so the bug is outside the core, or needs its shortcuts"
                            .formatted(violation.invariant()));
        } else {
            lines.add("no scenario: cores alone cannot reproduce this run, because " + reason);
        }
        List<ExecutedStep> all = recorder.executedSteps();
        List<ExecutedStep> last = all.subList(Math.max(0, all.size() - ROWS), all.size());
        lines.add("");
        lines.addAll(SpaceTimeDiagram.lines(recorder.script().servers(), last, violation));
        return lines;
    }
}
