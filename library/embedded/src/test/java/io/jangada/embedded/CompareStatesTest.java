package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.StreamingStateMachine;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** {@link RaftNode#compareStates} on real threads and sockets. */
final class CompareStatesTest {
    private static final class Count implements StreamingStateMachine<Long> {
        volatile long step = 1;
        volatile CompletableFuture<Void> mayApply = CompletableFuture.completedFuture(null);
        volatile CompletableFuture<Void> mayWrite = CompletableFuture.completedFuture(null);
        final CompletableFuture<Void> writing = new CompletableFuture<>();
        private long count;

        @Override
        public Long apply(long index, Bytes command) {
            mayApply.join();
            return count += step;
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            captureSnapshot().writeTo(out);
        }

        @Override
        public SnapshotWriter captureSnapshot() {
            long captured = count;
            return out -> {
                writing.complete(null);
                mayWrite.join();
                new DataOutputStream(out).writeLong(captured);
            };
        }

        @Override
        public void readSnapshot(InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }
    }

    private static void count(RaftNode<Long> node) {
        node.propose(Bytes.utf8("+")).join().orElseThrow();
    }

    @Test
    void namesTheMembersThatDifferOrDoNotAnswer(@TempDir Path directory) throws IOException {
        try (var cluster =
                RaftTestCluster.start(
                        directory,
                        3,
                        _ -> new Count(),
                        (builder, _) -> builder.requestTimeout(Duration.ofSeconds(30)))) {
            RaftNode<Long> node = cluster.node(1);
            cluster.awaitLeader();

            // Member 2 finds the comparison's entry and later commands in one backlog.
            cluster.machine(2).mayApply = new CompletableFuture<>();
            count(node);
            CompletableFuture<StateComparison> underLoad = node.compareStates();
            cluster.machine(1).writing.join();
            for (int i = 0; i < 20; i++) {
                count(node);
            }
            cluster.machine(2).mayApply.complete(null);
            assertThat(underLoad.join().isConsistent()).as("%s", underLoad.join()).isTrue();
            assertThat(underLoad.join().digests()).containsOnlyKeys(1L, 2L, 3L);

            cluster.machine(3).step = 2;
            count(node);
            StateComparison diverged = cluster.node(3).compareStates().join();
            assertThat(diverged.differing()).containsExactly(3L);
            assertThat(diverged.index()).isGreaterThan(underLoad.join().index());
            assertThat(diverged.toString()).startsWith("members [3] differ from the majority");

            cluster.machine(2).mayWrite = CompletableFuture.failedFuture(new IOException("broken"));
            StateComparison disputed = node.compareStates().join();
            assertThat(disputed.differing()).containsExactly(1L, 3L);
            assertThat(disputed.unanswered().get(2L)).contains("broken");

            cluster.machine(2).mayWrite = CompletableFuture.completedFuture(null);
            cluster.stop(3);
            StateComparison incomplete = node.compareStates().join();
            assertThat(incomplete.isConsistent()).isFalse();
            assertThat(incomplete.differing()).isEmpty();
            assertThat(incomplete.unanswered()).containsOnlyKeys(3L);
        }
    }

    @Test
    void appliesCommandsWhileItHashes(@TempDir Path directory) throws IOException {
        try (var cluster =
                RaftTestCluster.start(
                        directory,
                        1,
                        _ -> new Count(),
                        (builder, _) -> builder.requestTimeout(Duration.ofSeconds(30)))) {
            RaftNode<Long> node = cluster.awaitLeader();
            Count machine = cluster.machine(1);
            machine.mayWrite = new CompletableFuture<>();
            CompletableFuture<StateComparison> comparison = node.compareStates();
            machine.writing.join();

            count(node);
            assertThat(node.compareStates())
                    .failsWithin(Duration.ofMinutes(1))
                    .withThrowableThat()
                    .withMessageContaining("already comparing");

            machine.mayWrite.complete(null);
            // The SHA-256 of eight zero bytes: the state before the command.
            assertThat(comparison.join().digests().get(1L)).startsWith("af5570f5a1810b7a");
        }
    }
}
