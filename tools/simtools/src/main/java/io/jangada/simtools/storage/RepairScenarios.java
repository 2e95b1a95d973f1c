package io.jangada.simtools.storage;

import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.check.ViolationError;
import io.jangada.simtools.storage.Tally.Part;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Scripts that damage the disks of a {@link ThreeMemberCluster}. */
final class RepairScenarios {

    /** How a case ended without breaking a rule. */
    enum Ending {
        RECOVERED("recovered"),
        UNAVAILABLE("safely unavailable naming a lost entry"),
        REFUSED("refused naming the file, while the others served"),
        /** Safe, but the member should have repaired itself. */
        NEEDS_OPERATOR("needed an operator, while the others served");

        final String label;

        Ending(String label) {
            this.label = label;
        }
    }

    /**
     * A script, which may throw {@link ViolationError}, and the number of seeds that it runs with.
     */
    record Scenario(String name, int cases, Function<Choice, Ending> script) {}

    private RepairScenarios() {}

    /** Returns a part for each of the first {@code casesMax} cases of each scenario. */
    static List<Part> parts(List<Scenario> scenarios, int casesMax) {
        List<Part> parts = new ArrayList<>();
        for (Scenario scenario : scenarios) {
            for (long seed = 1; seed <= Math.min(casesMax, scenario.cases); seed++) {
                long number = seed;
                parts.add(tally -> runCase(scenario, number, tally));
            }
        }
        return parts;
    }

    private static void runCase(Scenario scenario, long seed, Tally tally) {
        try {
            Ending ending = scenario.script.apply(KeyedRandom.of(seed, scenario.name, 0));
            tally.count(scenario.name + ": " + ending.label);
            tally.count(ending.label);

        } catch (ViolationError failure) {
            tally.recordViolation(
                    "%s (%s, case %d)".formatted(failure.violation(), scenario.name, seed));
        } catch (RuntimeException thrown) {
            tally.recordViolation(
                    "I23 threw %s (%s, case %d)".formatted(thrown, scenario.name, seed));
        }
    }
}
