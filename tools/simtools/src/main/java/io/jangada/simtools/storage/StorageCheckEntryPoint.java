package io.jangada.simtools.storage;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Runs the storage checks for mutation testing. It takes and returns only JDK types, so that it can
 * be called in the class loader of a mutant.
 */
public final class StorageCheckEntryPoint {
    private StorageCheckEntryPoint() {}

    /**
     * Runs {@code spec}, which is {@code cuts}, {@code damages}, {@code records} or {@code matrix}
     * followed by a number n; every n-th part of that check runs. With {@code divergent}, {@code
     * snapshots} or {@code helical}, the first n cases of each scenario run. Returns null if there
     * is no violation, otherwise the invariant, the number of parts run and a description.
     *
     * @throws IllegalArgumentException if {@code spec} has any other form
     */
    public static @Nullable String run(String spec) {
        String[] words = spec.split(" ", -1);
        if (words.length != 2) {
            throw new IllegalArgumentException("expected a check's name and a step, got: " + spec);
        }
        int step = Integer.parseInt(words[1]);
        return switch (words[0]) {
            case "cuts" -> firstViolation("I9", new WalPowerCuts().parts(), step);
            case "damages" -> firstViolation("I20", new FileCorruptions().parts(), step);
            case "records" -> firstViolation("I20", FileCorruptions.writtenLogBytes(), step);
            case "matrix" -> firstViolation("I11", new CorruptionMatrix(1).parts(), step);
            case "divergent" -> firstBrokenRule(DivergentLogScenarios.all(), step);
            case "snapshots" -> firstBrokenRule(SnapshotDamageScenarios.all(), step);
            case "helical" -> firstBrokenRule(HelicalDamageScenarios.all(), step);
            default -> throw new IllegalArgumentException("no such check: " + words[0]);
        };
    }

    /** Each violation of such a scenario starts with the rule that it breaks. */
    private static @Nullable String firstBrokenRule(
            List<RepairScenarios.Scenario> scenarios, int cases) {
        Tally tally = Tally.run(RepairScenarios.parts(scenarios, cases));
        return tally.violationCount() == 0 ? null : tally.violations().getFirst();
    }

    static @Nullable String firstViolation(String invariant, List<Tally.Part> parts, int step) {
        Tally tally = new Tally();
        int tried = 0;
        for (int i = 0; i < parts.size(); i += step) {
            tally.runPart(parts.get(i));
            tried++;
            if (tally.violationCount() > 0) {
                return "%s after %d parts: %s"
                        .formatted(invariant, tried, tally.violations().getFirst());
            }
        }
        return null;
    }
}
