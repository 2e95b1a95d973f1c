package io.jangada.simtools.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.simtools.storage.RowTally;
import io.jangada.simtools.storage.ScoreboardRow;
import io.jangada.testing.Sampling;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

/** Runs the first few seeds of each scripted scoreboard row; the scoreboard runs all of them. */
@Tag("long")
final class FaultScenarioRowsTest {
    private static final int SEEDS = Sampling.count(1, 2);

    private static RowTally tally(ScoreboardRow row) {
        RowTally tally = row.run();
        assertThat(tally.violations()).as("row %d", row.number()).isEmpty();
        return tally;
    }

    @Test
    void stopsAtEachFailedOperationOfAFirstStart() {
        RowTally tally = tally(new DiskErrorRow(1, 10));
        assertThat(tally.of("failing FORCE")).isEqualTo(10);
    }

    @Test
    void recoversFromFullDisk() {
        // The sample has each victim and each failing operation once.
        var parts = Sampling.every(4, new FullDiskRow(1).parts().subList(0, 9));
        RowTally tally = new RowTally();
        parts.forEach(tally::runPart);
        assertThat(tally.violations()).isEmpty();
        assertThat(tally.of("runs with a full disk")).isEqualTo(parts.size());
    }

    @Test
    void losesNothingAndNeverStopsOnFullCopyOnWriteDisk() {
        RowTally tally = new RowTally();
        FullDiskRow.copyOnWriteScenarios()
                .forEach(scenario -> {
                    for (int seed = 1; seed <= Sampling.count(1, 4); seed++) {
                        scenario.run(seed, tally);
                    }
                });
        assertThat(tally.violations()).isEmpty();
        assertThat(tally.of("times that a disk had no room")).isPositive();
    }

    @Test
    void movesLeadershipOffSlowDiskAndKeepsThroughput() {
        ScoreboardRow row = new SlowDiskRow(SEEDS);
        RowTally tally = tally(row);
        assertThat(tally.of("under the leader") + tally.of("under a follower"))
                .isEqualTo(4L * SEEDS);
        assertThat(tally.of("leadership moved within 3 election time-outs"))
                .isEqualTo(tally.of("under the leader"))
                .isPositive();
        assertThat(tally.of("half the throughput stayed")).isEqualTo(4L * SEEDS);
        assertThat(row.passed(tally)).isTrue();
    }

    @Test
    void survivesCrashInEveryActivity() {
        ScoreboardRow row = new MidOperationCrashRow(2);
        RowTally tally = tally(row);
        for (String what : List.of("image", "reception", "compaction", "cut", "vote")) {
            assertThat(tally.of("crash inside " + what)).as(what).isGreaterThan(5);
        }
        assertThat(tally.of("crash inside reception"))
                .as("the row needs five in each run")
                .isGreaterThan(10);
        assertThat(tally.of("crash inside recovery from a crash inside recovery"))
                .isGreaterThan(10)
                .isLessThan(tally.of("crash inside recovery"));
        assertThat(tally.of("healed")).isEqualTo(2);
        assertThat(row.passed(tally)).as("fewer than 1,000 crashes of each kind").isFalse();
    }

    @Test
    void resumesInterruptedSnapshotTransfer() {
        RowTally tally = tally(new SnapshotInterruptionRow(1, 12));
        assertThat(tally.of("installations")).isEqualTo(6 * 4);
        assertThat(tally.of("interrupted by power"))
                .isEqualTo(tally.of("interrupted by leader"))
                .isEqualTo(tally.of("interrupted by damage at rest"))
                .isGreaterThan(1);
    }

    @Test
    void survivesMessageStorm() {
        ScoreboardRow row = new MessageStormRow(2, 2);
        RowTally tally = tally(row);
        assertThat(tally.of("message lost")).isGreaterThan(1_000);
        assertThat(tally.of("message twice")).isGreaterThan(tally.of("message lost"));
        assertThat(row.passed(tally)).as("too short and too few runs to pass").isFalse();
        assertThat(row.summary(tally.counts())).startsWith("2 of 1,000 seeds of 2 minutes");
    }

    @Test
    void upgradesDuringMessageStorm() {
        ScoreboardRow row = new RollingUpgradeRow(2);
        RowTally tally = tally(row);
        assertThat(tally.of("cluster version raised")).isEqualTo(2);
        assertThat(tally.of("member went back to the old release")).isPositive();
        assertThat(tally.of("old release stopped at the raised version")).isPositive();
        assertThat(row.passed(tally)).as("too few runs to pass").isFalse();
    }

    @Test
    void replacesLeaderCutOffInOneDirection() {
        RowTally tally = tally(new OneWayPartitionRow(1));
        assertThat(tally.of("leaders cut off one way")).isEqualTo(4);
    }

    @Test
    void electsLeaderUnderPartialPartitions() {
        RowTally tally = tally(new PartialPartitionRow(1));
        assertThat(tally.of("clusters connected in part")).isEqualTo(4);
    }

    @Test
    void staysSafeWithFlappingLinks() {
        RowTally tally = new FlappingLinkRow(1).run();
        assertThat(tally.violations())
                .as("known: writes wait when links of a leader flap")
                .allMatch(each -> each.contains("the 99th percentile is"));
        assertThat(tally.of("operations beside a stable majority")).isGreaterThan(500);
    }

    @Test
    void pausedLeaderServesNoStaleReads() {
        ScoreboardRow row = new PausedLeaderRow(2);
        RowTally tally = tally(row);
        assertThat(tally.of("reads asked of them meanwhile, and served by them later"))
                .isGreaterThan(10);
        assertThat(row.passed(tally)).isTrue();
    }

    @Test
    void clockFaultsCauseNoStaleReads() {
        ScoreboardRow row = new ClockFaultRow(SEEDS);
        RowTally tally = tally(row);
        assertThat(tally.of("leaders")).isGreaterThan(2L * SEEDS * 5);
        assertThat(tally.of("reads by lease, clocks within its bound")).isGreaterThan(100);
        assertThat(row.passed(tally)).isTrue();
    }

    @Test
    void leadershipTransfersCauseNoOutage() {
        RowTally tally = tally(new LeadershipTransferRow(1));
        assertThat(tally.of("leaders that came of them")).isGreaterThan(20);
    }

    @Test
    void longestGapIncludesBothEndsOfInterval() {
        assertThat(FaultScenarioRun.longestGap(List.of(), 3, 10)).isEqualTo(7);
        assertThat(FaultScenarioRun.longestGap(List.of(8L, 9L), 3, 10)).isEqualTo(5);
        assertThat(FaultScenarioRun.longestGap(List.of(4L, 9L), 3, 10)).isEqualTo(5);
        assertThat(FaultScenarioRun.longestGap(List.of(4L, 5L), 3, 10)).isEqualTo(5);
    }
}
