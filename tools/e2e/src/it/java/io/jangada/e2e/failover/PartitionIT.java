package io.jangada.e2e.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.MemberStatus;
import io.jangada.e2e.support.ClusterHistoryChecker;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.HistoryClients;
import io.jangada.e2e.support.NetworkNamespaces;
import io.jangada.testing.Await;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Partitions the leader from the other members. The majority continues under a new leader, the old
 * one steps down, and the history of clients on all members stays linearizable.
 */
@Tag("long")
final class PartitionIT {
    /** Ten election timeouts. */
    private static final Duration ELECTION_LIMIT = Duration.ofSeconds(10);

    private static final Duration PROGRESS_TIMEOUT = Await.TIMEOUT;
    private static final int PUTS = 20;
    private static final long SEED = 28;

    private static final NetworkNamespaces NETWORK = new NetworkNamespaces();

    @RegisterExtension static final EndToEndCluster CLUSTER = EndToEndCluster.in(NETWORK);

    private static final HistoryClients CLIENTS = new HistoryClients(CLUSTER, SEED);
    private static final ClusterHistoryChecker CHECKER = new ClusterHistoryChecker(CLUSTER);

    /** The direction in which packets are dropped. */
    enum PartitionDirection {
        BOTH_WAYS,
        TO_THE_LEADER,
        FROM_THE_LEADER;

        void begin(int leader) {
            List<Integer> others = IntStream.of(EndToEndCluster.others(leader)).boxed().toList();
            if (this != FROM_THE_LEADER) {
                NETWORK.dropIncoming(leader, others);
            }
            if (this != TO_THE_LEADER) {
                others.forEach(other -> NETWORK.dropIncoming(other, List.of(leader)));
            }
        }

        static void heal() {
            for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
                NETWORK.dropIncoming(i, List.of());
            }
        }
    }

    @AfterAll
    static void close() {
        CLIENTS.close();
    }

    @Test
    void isolatedLeaderIsReplaced() {
        partitionedLeaderIsReplaced(PartitionDirection.BOTH_WAYS);
    }

    @ParameterizedTest
    @EnumSource(names = {"TO_THE_LEADER", "FROM_THE_LEADER"})
    @Tag("slow")
    void partitionedLeaderIsReplaced(PartitionDirection direction) {
        int leader = CLUSTER.awaitLeader();
        int[] others = EndToEndCluster.others(leader);
        CLIENTS.start();
        try {
            CLIENTS.awaitMore(PUTS, PROGRESS_TIMEOUT);
            assertThat(NETWORK.reaches(leader, others[0])).isTrue();
            long startNanos = System.nanoTime();
            direction.begin(leader);
            Await.until(
                    "a new leader",
                    ELECTION_LIMIT,
                    () -> isLeader(others[0]) || isLeader(others[1]));
            long replaced = System.nanoTime();
            Await.until("the old one steps down", ELECTION_LIMIT, () -> !isLeader(leader));
            long steppedDown = System.nanoTime();
            CLIENTS.awaitMore(PUTS, PROGRESS_TIMEOUT);
            assertThat(NETWORK.reaches(leader, others[0])).isFalse();
            PartitionDirection.heal();
            long healed = System.nanoTime();
            CLUSTER.awaitServing(leader);
            System.out.printf(
                    "%s: a new leader after %d ms, the old one has stepped down after %d ms, it"
                            + " serves %d ms after healing%n",
                    direction,
                    millis(startNanos, replaced),
                    millis(startNanos, steppedDown),
                    millis(healed, System.nanoTime()));
        } finally {
            PartitionDirection.heal();
            CLIENTS.stop();
        }
        CHECKER.checkAll(CLIENTS);
    }

    private static boolean isLeader(int member) {
        return CLUSTER.status(member).filter(PartitionIT::isLeader).isPresent();
    }

    private static boolean isLeader(MemberStatus status) {
        return status.leader() == status.header().memberId();
    }

    private static long millis(long from, long to) {
        return Duration.ofNanos(to - from).toMillis();
    }
}
