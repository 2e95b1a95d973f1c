package io.jangada.simtools.seed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.sim.internal.run.Variant;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;
import io.jangada.testing.Sampling;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/** Runs a few seeds of every family, and the saved regression seeds. */
@Tag("long")
final class SeedRunnerTest {
    private static final long SHORT = 20_000_000_000L;
    private static final int FAMILY_SEEDS_MIN =
            Integer.getInteger("jangada.familySeeds", Sampling.count(1, 3));

    private static World.Run run(Family family, long seed) {
        RunPlan plan = SeedSelection.of(family).plans(seed).getFirst();
        return plan.world(SceneGenerator.scene(family, seed, SHORT)).run();
    }

    @Test
    void sameSeedGivesSameRun() {
        for (long seed = 1; seed <= 4; seed++) {
            World.Run once = run(Family.SWARM, seed);
            World.Run again = run(Family.SWARM, seed);
            assertThat(again.trace()).isEqualTo(once.trace());
            assertThat(again.events()).isEqualTo(once.events());
            assertThat(again.coverage().counts()).isEqualTo(once.coverage().counts());
        }
    }

    @Test
    void differentSeedsGiveDifferentRuns() {
        assertThat(run(Family.SWARM, 1).trace()).isNotEqualTo(run(Family.SWARM, 2).trace());
    }

    @ParameterizedTest
    @EnumSource
    void clusterSurvivesEveryFamilyWhoseFaultsTakeEffect(Family family) {
        long happened = 0;
        for (long seed = 7; seed < 7 + FAMILY_SEEDS_MIN || (happened == 0 && seed <= 9); seed++) {
            World.Run run = run(family, seed);
            assertThat(run.violation()).as("seed %d", seed).isNull();
            assertThat(run.events()).isGreaterThan(1000);
            assertThat(run.checks()).isGreaterThan(run.events() / 2);
            assertThat(run.acknowledged()).isGreaterThan(20);
            happened +=
                    run.coverage().counts().keySet().stream()
                            .filter(what ->
                                    what.startsWith("took effect") || what.startsWith("disk"))
                            .count();
        }
        if (family != Family.CALM) {
            assertThat(happened).isPositive();
        }
    }

    /** Every seed that ever failed runs at the length at which it failed. */
    @Test
    void regressionSeedsPass() throws IOException {
        int tried = 0;
        try (InputStream file = SeedRunnerTest.class.getResourceAsStream("/seeds.txt")) {
            String text = new String(Objects.requireNonNull(file).readAllBytes(), UTF_8);
            for (SavedSeed next :
                    Sampling.every(4, SavedSeed.parse(text.lines().toList()).reversed())) {
                var selection = new SeedSelection(next.family(), null, null);
                var scene =
                        SceneGenerator.scene(
                                next.family(), next.seed(), SeedRunner.FAULT_PHASE_NANOS);
                for (RunPlan plan : selection.plansInSeries(next.seed())) {
                    assertThat(plan.world(scene).run().violation()).as("%s", next).isNull();
                }
                tried++;
            }
        }
        assertThat(tried).isPositive();
    }

    /** A failed start has shortened a segment in this seed, and has not fsynced that. */
    @Test
    void logDamageSparesRecordsThatAreCutOff() {
        var selection = new SeedSelection(Family.MIX, WorkloadKind.HOSTS, null);
        var scene = SceneGenerator.scene(Family.MIX, 356, SeedRunner.FAULT_PHASE_NANOS);

        assertThat(selection.plans(356).getFirst().world(scene).run().violation()).isNull();
    }

    @Test
    void unknownFamilyErrorListsAllFamilies() {
        assertThatThrownBy(() -> Family.of("worm"))
                .hasMessage(
                        "no such family: worm; use one of mix, swarm, calm, crash, power,"
                            + " partition, network, disk, clock, bit-rot, transfer, members,"
                            + " stale-leader, lease, leader-churn, high-term-stale-log,"
                            + " reconfigure-after-election, rejoin-after-compaction,"
                            + " leader-with-learners, voter-swap-in-partition, snapshot-inside-log,"
                            + " lease-expiry-race, lost-writes");
    }

    @Test
    void mutantEntryPointReturnsNullForPassingSeed() {
        assertThat(SeedRunner.run("transfer", 3, 1)).isNull();
    }

    /**
     * A follower holds an acknowledgement for its term's fsync, while a later leader replaces the
     * entry.
     */
    @Test
    void acknowledgementThatALaterTermHasOvertakenIsNotEarly() {
        var scene = SceneGenerator.scene(Family.MEMBERS, 69, SeedRunner.FAULT_PHASE_NANOS);
        assertThat(
                        new RunPlan(WorkloadKind.KEY_VALUE, Variant.OLD_RELEASE)
                                .world(scene)
                                .run()
                                .violation())
                .isNull();
    }
}
