package io.jangada.simtools.storage;

import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.check.ViolationError;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;

/** Scoreboard rows 3 to 8: scripts that damage the disks of a {@link ThreeMemberCluster}. */
public final class RepairRow extends ScoreboardRow {
    private static final String CASES = "cases";
    private static final String CORRECT = "correct";

    /** How a case ended without breaking a rule. */
    enum Ending {
        RECOVERED("recovered"),
        UNAVAILABLE("safely unavailable naming a lost entry"),
        REFUSED("refused naming the file, while the others served"),
        /** Safe, but it misses the row's criterion. */
        NEEDS_OPERATOR("needed an operator, while the others served");

        private final String label;

        Ending(String label) {
            this.label = label;
        }
    }

    /**
     * A script, which may throw {@link ViolationError}, and the number of seeds that it runs with.
     */
    record Scenario(String name, int cases, Function<Choice, Ending> script) {}

    private final List<Scenario> scenarios;

    private RepairRow(int number, String title, List<Scenario> scenarios) {
        super(number, title);
        this.scenarios = scenarios;
    }

    /**
     * Returns the row with this number.
     *
     * @throws IllegalArgumentException unless it is from 3 to 8
     */
    public static RepairRow of(int number) {
        return switch (number) {
            case 3 ->
                    new RepairRow(
                            3,
                            "corrupt entries with lagging or stopped members and several terms",
                            DivergentLogScenarios.all());
            case 4 ->
                    new RepairRow(
                            4,
                            "random corrupt and unreadable blocks in the log",
                            BlockDamageScenarios.randomBlocks());
            case 5 -> new RepairRow(5, "corrupt snapshot chunks", SnapshotDamageScenarios.all());
            case 6 ->
                    new RepairRow(
                            6,
                            "corrupt and outdated copies of the vote",
                            VoteDamageScenarios.all());
            case 7 ->
                    new RepairRow(
                            7,
                            "every member has corruption in a different place",
                            HelicalDamageScenarios.all());
            case 8 ->
                    new RepairRow(
                            8,
                            "misdirected and lost writes inside the log",
                            BlockDamageScenarios.silentWrites());
            default -> throw new IllegalArgumentException("no such repair row: " + number);
        };
    }

    /** Returns this row with only the first {@code cases} of each scenario. */
    RepairRow sample(int cases) {
        return new RepairRow(
                number(),
                title(),
                scenarios.stream()
                        .map(each ->
                                new Scenario(each.name, Math.min(cases, each.cases), each.script))
                        .toList());
    }

    @Override
    public List<Part> parts() {
        List<Part> parts = new ArrayList<>();
        for (Scenario scenario : scenarios) {
            parts.addAll(
                    forEachSeed(scenario.cases, (seed, tally) -> runCase(scenario, seed, tally)));
        }
        return parts;
    }

    private static void runCase(Scenario scenario, long seed, RowTally tally) {
        tally.count(CASES);
        try {
            Ending ending = scenario.script.apply(KeyedRandom.of(seed, scenario.name, 0));
            tally.count(scenario.name + ": " + ending.label);
            tally.count(ending.label);
            tally.count(CORRECT, ending == Ending.NEEDS_OPERATOR ? 0 : 1);
        } catch (ViolationError failure) {
            tally.recordViolation(
                    "%s (%s, case %d)".formatted(failure.violation(), scenario.name, seed));
        } catch (RuntimeException thrown) {
            tally.recordViolation(
                    "I23 threw %s (%s, case %d)".formatted(thrown, scenario.name, seed));
        }
    }

    @Override
    protected boolean meetsCriterion(RowTally tally) {
        return tally.of(CORRECT) == scenarios.stream().mapToLong(Scenario::cases).sum();
    }

    @Override
    public String summary(Map<String, Long> counts) {
        StringJoiner endings = new StringJoiner(", ");
        for (Ending ending : Ending.values()) {
            if (counts.containsKey(ending.label)) {
                endings.add("%,d %s".formatted(counts.get(ending.label), ending.label));
            }
        }
        return format(counts, "%,d of %,d correct: ", CORRECT, CASES) + endings;
    }
}
