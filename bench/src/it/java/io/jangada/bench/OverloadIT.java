package io.jangada.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bench.OverloadBench.LoadLevel;
import io.jangada.bench.OverloadBench.OverloadResult;
import io.jangada.sim.RealProcessRow;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Scoreboard row 29: members that share one CPU and are offered ten times their peak load keep most
 * of their goodput and clearly reject the rest. Meanwhile other clients put maximum-size values or
 * never read responses, and 10,000 watches must miss no event.
 */
@Tag("slow")
class OverloadIT {
    /** Several times the calls' deadline, so that a collapse has time to show. */
    private static final double SECONDS = 20;

    private static final double TWICE_THE_HEAP = 2.0 * (512 << 20);

    @Test
    void keepsGoodputAndRejectsExcessUnderTenfoldLoad() throws IOException {
        Path run = RunDirectory.createUnder(Path.of("target", "overload"));
        OverloadBench bench = new OverloadBench(SECONDS, List.of(1.0, 4.0, 10.0));
        GreedyClients greedy = new GreedyClients();
        WatchingClients watching = new WatchingClients();
        long startNanos = System.nanoTime();

        OverloadResult result =
                bench.run(
                        ProcessCluster.ServerProduct.JANGADA,
                        run,
                        cluster -> startBackgroundClients(cluster, greedy, watching));

        System.out.print(OverloadResult.header() + result.table());
        Set<Long> terms = new TreeSet<>();
        for (LoadLevel row : result.rows()) {
            terms.addAll(row.counts().terms());
            assertThat(row.counts().recordFailure().keySet())
                    .as("other failures at %s times the peak", row.multiple())
                    .isSubsetOf("deadline exceeded", "UNAVAILABLE: " + OpenLoopLoad.BEHIND);
        }
        assertThat(terms).as("terms seen (no leader change)").hasSize(1);
        assertThat(share(result, 1)).as("share of the peak at 4 times the load").isGreaterThan(0.5);
        assertThat(share(result, 2))
                .as("share of the peak at 10 times the load")
                .isGreaterThan(0.5);
        assertThat(result.rows().getLast().counts().rejected()).isPositive();
        assertThat(greedy.puts()).isPositive();
        assertThat(greedy.rejected()).isPositive();
        assertThat(watching.changes()).isPositive();
        assertThat(result.residentBytes()).isLessThan((long) TWICE_THE_HEAP);
        RunDirectory.delete(run);
        RealProcessRow.OVERLOAD.publish(
                System.nanoTime() - startNanos, counts(result, greedy, watching));
    }

    private static OverloadBench.BackgroundClients startBackgroundClients(
            ProcessCluster cluster, GreedyClients greedy, WatchingClients watching) {
        watching.start(cluster);
        greedy.start(cluster);
        return () -> {
            greedy.close();
            watching.close();
        };
    }

    private static Map<String, Long> counts(
            OverloadResult result, GreedyClients greedy, WatchingClients watching) {
        return Map.of(
                "percent of the peak",
                (long) Math.floor(100 * share(result, 2)),
                "refused",
                result.rows().getLast().counts().rejected(),
                "MiB resident",
                result.residentBytes() >> 20,
                "huge values",
                greedy.puts(),
                "answers not read",
                greedy.unreadRequests(),
                "watches",
                (long) WatchingClients.WATCHES,
                "changes heard",
                watching.changes());
    }

    /** Overload makes larger batches, so its goodput can exceed the closed-loop peak. */
    private static double share(OverloadResult result, int row) {
        double best = result.peak();
        for (LoadLevel level : result.rows()) {
            best = Math.max(best, level.counts().goodput());
        }
        return result.rows().get(row).counts().goodput() / best;
    }
}
