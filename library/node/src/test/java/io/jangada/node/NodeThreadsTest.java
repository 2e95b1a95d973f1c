package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.internal.storage.Recovery;
import io.jangada.node.internal.storage.RecoveryResult;
import io.jangada.node.storage.FileDisk;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Limits;
import io.jangada.node.support.TestNodes;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Which threads run queries, listeners and streamed snapshots, on a real member. */
class NodeThreadsTest {
    private static final ServerId SELF = new ServerId(1);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Limits LIMITS =
            new Limits(256 << 10, 16 << 10, 1 << 17, 1 << 20, 1 << 16, 4 << 10, 64);

    @TempDir private Path directory;
    private final CompletableFuture<String> fatal = new CompletableFuture<>();

    /** Counts commands, without any synchronization. */
    private static class Tally implements StreamingStateMachine<Long> {
        long count;

        @Override
        public Long apply(long index, Bytes command) {
            return ++count;
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(count);
        }

        @Override
        public void readSnapshot(InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }
    }

    private Node<Long> start(Tally machine) throws IOException {
        Identity identity = Identity.expected(1, SELF, 5, "one");
        return TestNodes.start(
                Config.of(SELF, Members.of(SELF), Settings.of(10, 50))
                        .withRequestTimeout(PATIENCE.toNanos()),
                (RecoveryResult.Recovered)
                        Recovery.open(FileDisk.open(directory), identity, true, LIMITS),
                machine,
                new LocalNetwork().transport(SELF),
                System::nanoTime,
                (reason, _) -> fatal.complete(reason));
    }

    private static long add(Node<Long> node) {
        return ((Outcome.Applied<Long>) node.propose(Bytes.utf8("+")).join()).index();
    }

    @Test
    void appliesCommandsWhileACapturedStateIsSerialized() throws IOException {
        CompletableFuture<String> writer = new CompletableFuture<>();
        CompletableFuture<Void> release = new CompletableFuture<>();
        Tally capturing =
                new Tally() {
                    @Override
                    public SnapshotWriter captureSnapshot() {
                        long captured = count;
                        return out -> {
                            writer.complete(Thread.currentThread().getName());
                            release.join();
                            new DataOutputStream(out).writeLong(captured);
                        };
                    }
                };
        long second;
        try (Node<Long> node = start(capturing)) {
            long first = add(node);
            CompletableFuture<SaveSnapshotOutcome> saved = node.saveSnapshot();
            try {
                assertThat(writer).succeedsWithin(PATIENCE).isEqualTo("jangada-snapshot-1");
                second = add(node);
            } finally {
                release.complete(null);
            }
            assertThat(saved.join()).isEqualTo(new SaveSnapshotOutcome.Saved(first));
        }

        Tally restored = new Tally();
        try (Node<Long> node = start(restored)) {
            assertThat(node.awaitApplied(second).join()).isInstanceOf(ReadOutcome.Ready.class);
            QueryOutcome<String> read =
                    node.read(
                                    ReadMode.READ_INDEX,
                                    () ->
                                            restored.count
                                                    + " on "
                                                    + Thread.currentThread().getName())
                            .join();
            assertThat(((QueryOutcome.Answered<String>) read).value())
                    .isEqualTo("2 on jangada-apply-1");
        }
    }

    @Test
    void writerThatFailsOnTheSnapshotThreadFailsOnlyTheSnapshot() throws IOException {
        Tally failing =
                new Tally() {
                    @Override
                    public SnapshotWriter captureSnapshot() {
                        return _ -> {
                            throw new IOException("on purpose");
                        };
                    }
                };
        try (Node<Long> node = start(failing)) {
            add(node);
            assertThat(node.saveSnapshot().join())
                    .isEqualTo(new SaveSnapshotOutcome.Refused(Reason.BUSY));
            assertThat(node.metrics().lastSnapshotFailure().orElseThrow())
                    .hasMessageContainingAll("could not write its snapshot", "on purpose");
            add(node);
            assertThat(fatal).isNotDone();
        }
    }

    @Test
    void snapshotRequestFailsIfTheStateMachineThrows() throws IOException {
        Tally failing =
                new Tally() {
                    @Override
                    public void writeSnapshot(OutputStream out) throws IOException {
                        throw new IOException("on purpose");
                    }
                };
        try (Node<Long> node = start(failing)) {
            assertThat(node.snapshot().join()).isEqualTo(new ImageOutcome.Refused(Reason.BUSY));
            assertThat(node.metrics().lastSnapshotFailure().orElseThrow())
                    .hasRootCauseMessage("on purpose");
            add(node);
        }
    }

    /** Restoring the flag is the usual reaction to an interrupt, but an idle thread would spin. */
    @Test
    void clearsTheInterruptFlagThatAQueryLeaves() throws IOException {
        try (Node<Long> node = start(new Tally())) {
            node.query(
                            () -> {
                                Thread.currentThread().interrupt();
                                return true;
                            })
                    .join();
            QueryOutcome<Boolean> next =
                    node.query(() -> Thread.currentThread().isInterrupted()).join();
            assertThat(((QueryOutcome.Answered<Boolean>) next).value()).isFalse();
        }
    }

    @Test
    void callsListenerOnTheRaftThreadAndEndsLeadershipOnClose() throws IOException {
        List<String> events = new ArrayList<>();
        CompletableFuture<Void> leads = new CompletableFuture<>();
        try (Node<Long> node = start(new Tally())) {
            node.addListener(
                    new NodeListener() {
                        @Override
                        public void leading(long term) {
                            events.add(
                                    node.status().role()
                                            + " on "
                                            + Thread.currentThread().getName());
                            leads.complete(null);
                        }

                        @Override
                        public void noLeader() {
                            events.add("no leader");
                        }
                    });
            assertThat(leads).succeedsWithin(PATIENCE);
        }
        assertThat(events).endsWith("LEADER on jangada-raft-1", "no leader");
    }
}
