package io.jangada.e2e.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.ClusterHistoryChecker;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.EngineActivity;
import io.jangada.e2e.support.HistoryClients;
import io.jangada.e2e.support.LoopDisks;
import io.jangada.testing.Await;

import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Repeatedly cuts the power of one, two or all members under load. Every acknowledged write must
 * survive, and the cluster must recover without help.
 */
final class PowerCutScenario {
    private static final int PUTS_MIN = 40;
    private static final Duration PROGRESS_TIMEOUT = Await.TIMEOUT;
    private static final int DELAY_MILLIS_MAX = 100;

    private final EndToEndCluster cluster;
    private final LoopDisks loopDisks;
    private final long seed;
    private final Random random;
    private final ClusterHistoryChecker checker;

    PowerCutScenario(EndToEndCluster cluster, LoopDisks loopDisks, long seed) {
        this.cluster = cluster;
        this.loopDisks = loopDisks;
        this.seed = seed;
        this.random = new Random(seed);
        this.checker = new ClusterHistoryChecker(cluster);
    }

    /**
     * Cuts the power until {@code limit} has passed, within the given bounds on the count. Returns
     * the counts of cuts and puts.
     */
    @SuppressWarnings("SystemOut")
    Map<String, Long> run(int cutsMin, int cutsMax, Duration limit) {
        long startNanos = System.nanoTime();
        int cuts = 0;
        int[] disks = new int[EndToEndCluster.MEMBERS];
        try (HistoryClients clients = new HistoryClients(cluster, seed)) {
            while (cuts < cutsMin
                    || (cuts < cutsMax && System.nanoTime() - startNanos < limit.toNanos())) {
                // Every third cut hits all members. The others hit one or two.
                int[] members =
                        chooseMembers(
                                cuts % 3 == 0 ? EndToEndCluster.MEMBERS : 1 + random.nextInt(2));
                cut(clients, members);
                cuts++;
                IntStream.of(members).forEach(i -> disks[i]++);
            }
            System.out.printf(
                    "seed %d: %d power cuts of %d disks in %d s%n",
                    seed,
                    cuts,
                    IntStream.of(disks).sum(),
                    TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos));
            checker.checkAll(clients);
            assertThat(clients.acknowledged()).isGreaterThan((long) cuts * PUTS_MIN);
            Map<String, Long> counts = new TreeMap<>();
            for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
                counts.merge("of " + loopDisks.type(i), (long) disks[i], Long::sum);
            }
            counts.put("power cuts", (long) cuts);
            counts.put("puts acknowledged", clients.acknowledged());
            return counts;
        }
    }

    private int[] chooseMembers(int count) {
        int first = random.nextInt(EndToEndCluster.MEMBERS);
        return IntStream.range(0, count).map(i -> (first + i) % EndToEndCluster.MEMBERS).toArray();
    }

    private void cut(HistoryClients clients, int... members) {
        clients.start();
        EngineActivity.await(cluster, members);
        clients.awaitMore(PUTS_MIN, PROGRESS_TIMEOUT);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(DELAY_MILLIS_MAX)));
        loopDisks.cutPower(members);
        // A member that noticed the failing writes has already stopped by itself.
        IntStream.of(members).forEach(i -> cluster.member(i).close());
        loopDisks.mountAgain(members);
        IntStream.of(members).forEach(cluster::start);
        clients.awaitMore(PUTS_MIN, PROGRESS_TIMEOUT);
        clients.stop();
        checker.check(clients.history(), members);
    }
}
