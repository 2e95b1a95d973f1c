package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Interrupts and failed snapshots are reported as what they are, and cost no data. */
class ApplicationAccidentTest extends ClusterTestBase {
    private volatile Consumer<String> hook = _ -> {};

    private HookedMachine machine() {
        return new HookedMachine(root.resolve("sum"), code -> hook.accept(code));
    }

    private RaftNodeBuilder<Long> builder(HookedMachine machine) {
        return RaftNode.builder(machine)
                .cluster("test")
                .self(1)
                .member(1, cluster.address(1))
                .directory(cluster.directory(1))
                .electionTimeout(Duration.ofMillis(400))
                .requestTimeout(TestCluster.PATIENCE);
    }

    private static void assertInterrupted(ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(InterruptedIOException.class);
        assertThat(Thread.interrupted()).as("the flag is kept").isTrue();
    }

    @Test
    void stateMachineMayLeaveTheInterruptFlagSet() throws IOException {
        hook = _ -> Thread.currentThread().interrupt();
        for (long sum = 1; sum <= 2; sum++) {
            try (RaftNode<Long> node = builder(machine()).start()) {
                assertThat(node.propose(Counter.add(1)).join().orElseThrow()).isEqualTo(sum);
                node.snapshot().join();
                node.backup(root.resolve("backup"));
            }
            assertThat(OfflineTools.verify(cluster.directory(1), machine()).findings()).isEmpty();
            assertThat(OfflineTools.verifyBackup(root.resolve("backup"), machine()).findings())
                    .isEmpty();
        }
    }

    /** Recovery opens the machine just before it reads the snapshots and the log. */
    @Test
    void interruptInTheMiddleOfRecoveryRepairsNothing() throws IOException {
        Path file = root.resolve("sum");
        for (long sum = 1; sum <= 2; sum++) {
            try (RaftNode<Long> node = builder(new HookedMachine.Durable(file, _ -> {})).start()) {
                assertThat(node.propose(Counter.add(1)).join().orElseThrow()).isEqualTo(sum);
                node.snapshot().join();
            }
            assertInterrupted(
                    builder(
                                    new HookedMachine.Durable(
                                            file, _ -> Thread.currentThread().interrupt()))
                            ::start);
            assertThat(OfflineTools.verify(cluster.directory(1)).findings()).isEmpty();
        }
    }

    @Test
    void interruptedToolsSaySoAndChangeNothing() throws IOException {
        Path backup = root.resolve("backup");
        Path directory = cluster.directory(1);
        Thread caller = Thread.currentThread();
        try (RaftNode<Long> node = builder(machine()).start()) {
            node.propose(Counter.add(1)).join().orElseThrow();
            node.snapshot().join();
            node.backup(backup);
            hook =
                    code -> {
                        if (code.equals("snapshot") || code.equals("restorer")) {
                            caller.interrupt();
                        }
                    };
            assertInterrupted(() -> node.backup(backup));
        }
        assertInterrupted(() -> OfflineTools.verifyBackup(backup, machine()));
        assertInterrupted(() -> builder(machine()).directory(cluster.directory(2)).restore(backup));
        caller.interrupt();
        assertInterrupted(() -> OfflineTools.forceNewCluster(directory, "1", 1));

        assertThat(cluster.directory(2)).doesNotExist();
        assertThat(OfflineTools.verifyBackup(backup).findings()).isEmpty();
        assertThat(OfflineTools.verify(directory).findings()).isEmpty();
        assertInterrupted(() -> OfflineTools.verify(directory, machine()));
    }

    private void failIn(String step) {
        hook =
                code -> {
                    if (code.equals(step)) {
                        throw new IllegalStateException("no " + step);
                    }
                };
    }

    @Test
    void callerOfAFailedSnapshotGetsTheCause() throws IOException {
        RaftNode<Long> node = cluster.start(builder(machine()));
        cluster.add(1, 1);
        Path backup = root.resolve("backup");
        for (String step : List.of("snapshot", "Image.next")) {
            failIn(step);
            assertThatThrownBy(() -> node.backup(backup))
                    .isInstanceOf(IOException.class)
                    .hasRootCauseMessage("no " + step);
            assertThat(backup).doesNotExist();
        }
        failIn("Image.close");
        node.backup(backup);
        assertThat(OfflineTools.verifyBackup(backup).findings()).isEmpty();
        assertThat(node.node().metrics().snapshotFailures()).isEqualTo(3);

        failIn("snapshot");
        assertThat(assertFails(node.snapshot(), FailureReason.BUSY, "snapshot failed"))
                .hasRootCauseMessage("no snapshot");
        assertThat(cluster.add(1, 1)).isEqualTo(2);
    }
}
