package io.jangada.simtools;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.cluster.SimWorld;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.Coverage;
import io.jangada.sim.world.World;
import io.jangada.simtools.seed.SeedRunner;

import org.junit.jupiter.api.Test;

final class SeedStatisticsTest {
    @Test
    void accumulatesRuns() {
        SeedStatistics statistics = new SeedStatistics();
        assertThat(statistics.unreachedProbes()).isEqualTo(CoverageProbeNames.ALL);
        World.Run run = SeedRunner.run(Family.CLOCK, 5);
        statistics.add(run, 2_000_000_000L);
        statistics.add(run, 2_000_000_000L);
        assertThat(statistics.runs()).isEqualTo(2);
        assertThat(statistics.events()).isEqualTo(2 * run.events());
        assertThat(statistics.checks()).isEqualTo(2 * run.checks());
        assertThat(statistics.unreachedProbes()).hasSizeLessThan(CoverageProbeNames.ALL.size());
        assertThat(statistics.reportLines())
                .anyMatch(line -> line.contains("in 4.0 s of one core"))
                .anyMatch(line -> line.matches("(Pause|Drift|Leap) +[1-9].*"))
                .anyMatch(line -> line.matches("[1-9][0-9,]* kinds of transition .*"))
                .noneMatch(line -> line.startsWith("step ") || line.startsWith("probe "));
        assertThat(statistics.states()).isGreaterThan(50);
        String saved = SeedCheckpoint.GSON.toJson(statistics);
        assertThat(SeedCheckpoint.GSON.fromJson(saved, SeedStatistics.class).reportLines())
                .isEqualTo(statistics.reportLines());
    }

    @Test
    void reportsFaultThatTakesEffectInUnderNinetyPercentOfSeeds() {
        SeedStatistics statistics = new SeedStatistics();
        for (int seed = 0; seed < 10; seed++) {
            Coverage coverage = new Coverage();
            coverage.count("injected Pause", 3);
            coverage.count("injected Crash");
            if (seed < 9) {
                coverage.count("took effect Pause");
            }
            if (seed < 8) {
                coverage.count("took effect Crash", 5);
            }
            statistics.add(new World.Run(seed, null, 1, 1, 1, 1, 1, 1, coverage), 1);
        }
        assertThat(statistics.ineffectiveFaults())
                .containsExactly("Crash took effect in 8 of 10 seeds");
    }

    /** One undecided history is tolerated; more than one in 500 is too little evidence. */
    @Test
    void tooManyUndecidedHistoriesFailRun() {
        assertThat(CoverageChecks.checkCoverage(undecided(1, 50))).isZero();
        assertThat(CoverageChecks.checkCoverage(undecided(2, 50))).isOne();
        assertThat(undecided(2, 50).undecided()).isEqualTo(2);
    }

    private static SeedStatistics undecided(int count, int runs) {
        SeedStatistics statistics = new SeedStatistics();
        for (int seed = 0; seed < runs; seed++) {
            Coverage coverage = new Coverage();
            if (seed < count) {
                coverage.count(SimWorld.UNDECIDED);
            }
            statistics.add(new World.Run(seed, null, 1, 1, 1, 1, 1, 1, coverage), 1);
        }
        return statistics;
    }
}
