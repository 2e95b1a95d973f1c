package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A member on real threads and files. */
class NodeTest {
    private static final ServerId SELF = new ServerId(1);

    @Test
    void stateMachineErrorStopsMember(@TempDir Path directory) throws Exception {
        CompletableFuture<String> fatal = new CompletableFuture<>();
        StateMachine<Long> broken =
                (_, _) -> {
                    throw new StackOverflowError("on purpose");
                };
        try (Node<Long> node = start(directory, broken, fatal)) {
            Outcome<Long> outcome = node.propose(Bytes.utf8("1")).get(30, TimeUnit.SECONDS);

            assertThat(outcome).isEqualTo(new Outcome.Refused<>(Reason.STOPPED));
            assertThat(fatal.get(30, TimeUnit.SECONDS)).contains("apply", "on purpose");
            assertThat(node.propose(Bytes.utf8("1")).get(30, TimeUnit.SECONDS))
                    .isEqualTo(new Outcome.Refused<>(Reason.STOPPED));
        }
    }

    /** The fatal error handler closes the node while another thread is closing it too. */
    @Test
    void fatalErrorHandlerMayCloseNode(@TempDir Path directory) throws Exception {
        CompletableFuture<String> fatal = new CompletableFuture<>();
        StateMachine<Long> broken =
                (_, _) -> {
                    throw new IllegalStateException("on purpose");
                };
        Node<Long> node = start(directory, broken, fatal);
        Thread other = new Thread(node::close, "concurrent-close");
        CompletableFuture<Void> closed =
                fatal.thenRun(() -> {
                    other.start();
                    while (other.getState() != Thread.State.TIMED_WAITING) {
                        Thread.onSpinWait();
                    }
                    node.close();
                });
        var _ = node.propose(Bytes.utf8("1"));
        assertThat(closed).succeedsWithin(Duration.ofSeconds(30));
        other.join(30_000);
        assertThat(other.isAlive()).isFalse();
    }

    @Test
    void closesOnInterruptedThread(@TempDir Path directory) throws Exception {
        Config config = Config.of(SELF, Members.of(SELF), Settings.of(10, 50));
        Node<Long> node = open(directory, config);
        assertThat(node.propose(Bytes.utf8("1")).get(30, TimeUnit.SECONDS))
                .isInstanceOf(Outcome.Applied.class);
        Thread.currentThread().interrupt();
        node.close();
        assertThat(Thread.interrupted()).as("the interrupt flag is preserved").isTrue();
    }

    /** One member of two has no majority, so the request must wait for its timeout. */
    @Test
    void requestFailsAfterConfiguredTimeout(@TempDir Path directory) throws Exception {
        Members two = Members.of(SELF, new ServerId(2));
        Config defaults = Config.of(SELF, two, Settings.of(10, 50));
        long timeoutNanos = defaults.requestTimeout() + TimeUnit.SECONDS.toNanos(1);
        Config config = defaults.withRequestTimeout(timeoutNanos);
        try (Node<Long> node = open(directory, config)) {
            long startNanos = System.nanoTime();
            assertThat(node.propose(Bytes.utf8("1")).get(60, TimeUnit.SECONDS))
                    .isEqualTo(new Outcome.Refused<>(Reason.NO_LEADER));
            assertThat(System.nanoTime() - startNanos).isGreaterThanOrEqualTo(timeoutNanos);
        }
    }

    @Test
    void passesDirectoryIdentityToTransportFactory(@TempDir Path directory) throws Exception {
        List<Identity> identities = new ArrayList<>();
        Config config = Config.of(SELF, Members.of(SELF), Settings.of(10, 50));
        for (int start = 1; start <= 2; start++) {
            try (Node<Long> node =
                    Node.open(
                            directory,
                            config,
                            (_, _) -> 1L,
                            identity -> {
                                identities.add(identity);
                                return new LocalNetwork().transport(SELF);
                            },
                            (_, _) -> {})) {
                assertThat(node.propose(Bytes.utf8("1")).get(30, TimeUnit.SECONDS))
                        .isInstanceOf(Outcome.Applied.class);
            }
        }
        assertThat(identities).extracting(Identity::bootEpoch).containsExactly(1L, 2L);
        assertThat(identities).extracting(Identity::memberId).containsOnly(SELF);
        assertThat(identities.getLast().incarnation())
                .isEqualTo(identities.getFirst().incarnation());
    }

    /** Otherwise the next attempt would find the directory locked. */
    @Test
    void releasesDirectoryWhenTransportCreationFails(@TempDir Path directory) throws Exception {
        Config config = Config.of(SELF, Members.of(SELF), Settings.of(10, 50));
        assertThatThrownBy(() ->
                        Node.open(
                                directory,
                                config,
                                (_, _) -> 1L,
                                _ -> {
                                    throw new IllegalStateException("no network");
                                },
                                (_, _) -> {}))
                .hasMessage("no network");
        open(directory, config).close();
    }

    private static Node<Long> open(Path directory, Config config) throws IOException {
        return Node.open(
                directory,
                config,
                (_, _) -> 1L,
                _ -> new LocalNetwork().transport(SELF),
                (_, _) -> {});
    }

    private static Node<Long> start(
            Path directory, StateMachine<Long> machine, CompletableFuture<String> fatal)
            throws IOException {
        Identity identity = Identity.expected(1, SELF, 5, "one");
        return switch (Recovery.open(FileDisk.open(directory), identity, true, Limits.DEFAULT)) {
            case RecoveryResult.Refused(String reason) -> throw new IOException(reason);
            case RecoveryResult.Recovered storage ->
                    TestNodes.start(
                            Config.of(SELF, Members.of(SELF), Settings.of(30, 150)),
                            storage,
                            machine,
                            new LocalNetwork().transport(SELF),
                            System::nanoTime,
                            (reason, _) -> fatal.complete(reason));
        };
    }
}
