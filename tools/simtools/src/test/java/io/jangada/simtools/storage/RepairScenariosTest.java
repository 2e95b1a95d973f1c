package io.jangada.simtools.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.jangada.simtools.storage.RepairScenarios.Ending;
import io.jangada.simtools.storage.RepairScenarios.Scenario;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;

@Tag("long")
final class RepairScenariosTest {
    /** Each kind of damage, and the number of cases in the sample of each of its scenarios. */
    static List<Arguments> damage() {
        return List.of(
                argumentSet("divergent logs", DivergentLogScenarios.all(), 5),
                argumentSet("random blocks", BlockDamageScenarios.randomBlocks(), 25),
                argumentSet("snapshots", SnapshotDamageScenarios.all(), 5),
                argumentSet("votes", VoteDamageScenarios.all(), 1),
                argumentSet("every member", HelicalDamageScenarios.all(), 5),
                argumentSet("silent writes", BlockDamageScenarios.silentWrites(), 25));
    }

    @ParameterizedTest
    @MethodSource("damage")
    void firstCasesNeedNoOperator(List<Scenario> scenarios, int cases) {
        check(scenarios, cases);
    }

    @ParameterizedTest
    @MethodSource("damage")
    @Tag("slow")
    void noCaseNeedsAnOperator(List<Scenario> scenarios) {
        check(scenarios, Integer.MAX_VALUE);
    }

    private static void check(List<Scenario> scenarios, int casesMax) {
        Tally tally = Cases.run(RepairScenarios.parts(scenarios, casesMax));
        assertThat(tally.of(Ending.RECOVERED.label)).isPositive();
        assertThat(tally.of(Ending.NEEDS_OPERATOR.label)).isZero();
    }
}
