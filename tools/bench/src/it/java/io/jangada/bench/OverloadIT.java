package io.jangada.bench;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Map.entry;

import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.RunDirectory;
import io.jangada.bench.cluster.ServerProduct;
import io.jangada.bench.load.OpenLoopLoad;
import io.jangada.bench.load.OpenLoopLoad.RunCounts;
import io.jangada.bench.scenario.ControlledOverload;
import io.jangada.bench.scenario.OverloadBench;
import io.jangada.bench.scenario.OverloadResult;
import io.jangada.bench.scenario.OverloadResult.LoadLevel;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;

/**
 * Members that share one CPU and are offered ten times their capacity keep most of their goodput
 * and clearly reject the rest. Meanwhile other clients put maximum-size values or never read
 * responses, and 10,000 watches must miss no event. Goodput is judged after a correction for the
 * speed of the machine.
 */
@Tag("slow")
class OverloadIT {
    /** Several times the calls' deadline, so that a collapse has time to show. */
    private static final double SECONDS = 20;

    private static final int ROUNDS = Integer.getInteger("it.rounds", 1);

    /** The goodput of fewer rounds varies more than its limit allows. */
    private static final int ROUNDS_TO_JUDGE_GOODPUT = 5;

    private static final double TWICE_THE_HEAP = 2.0 * (512 << 20);

    @Test
    void keepsGoodputAndRejectsExcessUnderTenfoldLoad() throws IOException {
        Path run = RunDirectory.createUnder(Path.of("target", "overload"));
        OverloadBench bench = new OverloadBench(SECONDS, List.of(1.0, 4.0, 10.0), ROUNDS);
        GreedyClients greedy = new GreedyClients();
        WatchingClients watching = new WatchingClients();

        ControlledOverload controlled =
                bench.run(
                        ServerProduct.JANGADA,
                        run,
                        cluster -> startBackgroundClients(cluster, greedy, watching));

        OverloadResult result = controlled.corrected();
        System.out.print(
                "As measured:\n" + OverloadResult.header() + controlled.measured().table());
        System.out.print("At constant speed:\n" + OverloadResult.header() + result.table());
        RunCounts all = result.total();
        assertThat(all.failures().keySet())
                .as("failures other than rejections")
                .isSubsetOf("deadline exceeded", "UNAVAILABLE: " + OpenLoopLoad.BEHIND);
        assertThat(all.terms()).as("terms seen (no leader change)").hasSize(1);
        assertThat(result.levels().getLast().total().rejected()).isPositive();
        assertThat(greedy.puts()).isPositive();
        assertThat(greedy.rejected()).isPositive();
        assertThat(watching.changes()).isPositive();
        assertThat(result.residentBytes()).isLessThan((long) TWICE_THE_HEAP);
        Map<String, Long> counts = counts(controlled, greedy, watching);
        System.out.println(counts);
        if (ROUNDS >= ROUNDS_TO_JUDGE_GOODPUT) {
            // The sender may fall 5 % short of ten times the peak.
            assertThat(counts.get("percent offered")).isGreaterThanOrEqualTo(950);
            assertThat(counts.get("percent of the peak")).isGreaterThanOrEqualTo(80);
        }
        assertThat(result.worstToBestRatio())
                .as("worst goodput over best")
                .isGreaterThanOrEqualTo(0.5);
        RunDirectory.delete(run);
    }

    private static OverloadBench.BackgroundClients startBackgroundClients(
            BenchCluster cluster, GreedyClients greedy, WatchingClients watching) {
        watching.start(cluster);
        greedy.start(cluster);
        return () -> {
            greedy.close();
            watching.close();
        };
    }

    private static Map<String, Long> counts(
            ControlledOverload controlled, GreedyClients greedy, WatchingClients watching) {
        OverloadResult result = controlled.corrected();
        LoadLevel tenfold = result.levels().getLast();
        LongSummaryStatistics percents =
                tenfold.runs().stream().mapToLong(result::percentOfPeak).summaryStatistics();
        return Map.ofEntries(
                entry("rounds", percents.getCount()),
                entry("percent of the peak", result.percentOfPeak(tenfold.total())),
                entry("percent in the worst round", percents.getMin()),
                entry("percent in the best round", percents.getMax()),
                entry("percent offered", (long) (100 * tenfold.total().offered() / result.peak())),
                entry("worst percent of the best", (long) (100 * result.worstToBestRatio())),
                entry(
                        "uncorrected worst percent",
                        (long) (100 * controlled.measured().worstToBestRatio())),
                entry("control's worst percent", (long) (100 * controlled.slowestToFastestRatio())),
                entry("refused", tenfold.total().rejected()),
                entry("MiB resident", result.residentBytes() >> 20),
                entry("huge values", greedy.puts()),
                entry("answers not read", greedy.unreadRequests()),
                entry("watches", (long) WatchingClients.WATCHES),
                entry("streams moved", watching.moves()),
                entry("changes heard", watching.changes()));
    }
}
