package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Node;
import io.jangada.raft.Bytes;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;

/** State machines that block, on real threads and sockets. */
class StuckStateMachineTest extends ClusterTestBase {
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    private final class BlockingCounter extends Counter {
        @Override
        public Long apply(long index, Bytes command) {
            released.join();
            return super.apply(index, command);
        }

        @Override
        public void readSnapshot(InputStream in) throws IOException {
            released.join();
            throw new IOException("unknown format");
        }
    }

    @Test
    void learnerThatCannotRestoreNeverVotes() throws IOException {
        RaftNode<Long> first = cluster.start(cluster.founder(1, 1).retainedEntries(0));
        cluster.add(1, 1);
        first.snapshot().join();
        cluster.start(
                cluster.builder(2, new BlockingCounter())
                        .join(cluster.address(1))
                        .listen(cluster.address(2)));
        try {
            var _ = first.addMember(2, cluster.address(2));
            Await.until(
                    "the learner has the log",
                    () -> first.followers().values().stream().anyMatch(one -> one.lag() == 0));
            awaitTimeout(
                    () -> first.addMember(2, cluster.address(2), Duration.ofSeconds(1)),
                    "has applied");
        } finally {
            released.complete(null);
        }
        assertThat(first.membership().voters()).containsExactly(1L);
        assertThat(cluster.add(1, 1)).isEqualTo(2);
    }

    @Test
    void stuckLeaderLogsItsStackAndHandsOver() throws IOException {
        RaftNode<Long> stuck =
                cluster.start(cluster.withFounders(cluster.builder(1, new BlockingCounter()), 1));
        RaftNode<Long> healthy =
                cluster.start(cluster.joiner(2, 1).requestTimeout(Duration.ofSeconds(2)));
        stuck.addMember(2, cluster.address(2)).join();
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger(Node.class.getName());
        logger.setFilter(line -> lines.add(line.getMessage()));
        try {
            var _ = stuck.propose(Counter.add(1));
            Await.until("the healthy member leads", () -> healthy.status().isLeader());
            Await.until(
                    "the stack is logged",
                    () -> lines.stream().anyMatch(line -> line.contains("BlockingCounter.apply")));
            Await.until(
                    "the leader shows the lag",
                    () ->
                            healthy.followers().values().stream()
                                    .anyMatch(one -> one.appliedLag().orElse(0) > 0));
            Await.until(
                    "a transfer back is refused",
                    () ->
                            String.valueOf(
                                            TestCluster.failureOf(healthy.transferLeadership(1))
                                                    .getMessage())
                                    .contains("behind in applying"));
        } finally {
            logger.setFilter(null);
            released.complete(null);
        }
        assertThat(cluster.add(1, 1)).isEqualTo(2);
    }
}
