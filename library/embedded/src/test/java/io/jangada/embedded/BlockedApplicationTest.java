package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.NodeListener;
import io.jangada.node.ReadMode;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;

/** Every call of the library, against each piece of the application's code that never returns. */
@Tag("long")
class BlockedApplicationTest extends ClusterTestBase {
    private static final Duration SHORT = Duration.ofMillis(250);
    private static final Bytes NOTHING = Counter.add(0);

    private final CompletableFuture<Void> entered = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private volatile String blocked = "";

    private void hook(String code) {
        if (code.equals(blocked)) {
            entered.complete(null);
            released.join();
        }
    }

    @AfterEach
    void release() {
        released.complete(null);
    }

    private HookedMachine machine(boolean durable) {
        Path file = root.resolve("sum");
        return durable
                ? new HookedMachine.Durable(file, this::hook)
                : new HookedMachine(file, this::hook);
    }

    private RaftNodeBuilder<Long> patient(HookedMachine machine) {
        return RaftNode.builder(machine)
                .cluster("test")
                .self(1)
                .member(1, cluster.address(1))
                .directory(cluster.directory(1))
                .electionTimeout(Duration.ofMillis(200))
                .requestTimeout(TestCluster.PATIENCE);
    }

    private RaftNodeBuilder<Long> impatient(HookedMachine machine) {
        return patient(machine)
                .requestTimeout(SHORT)
                .stateMachineTimeout(SHORT)
                .closeTimeout(SHORT);
    }

    /** Repeats a request, which may miss its short timeout on a busy machine. */
    private static <T> T eventually(Supplier<CompletableFuture<T>> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Await.until(
                "the request succeeds",
                () ->
                        request.get()
                                .handle((value, failure) ->
                                        failure == null && result.complete(value))
                                .join());
        return result.join();
    }

    private static Future<?> inBackground(Callable<?> call) {
        FutureTask<?> task = new FutureTask<>(call);
        Thread.ofPlatform().daemon().start(task);
        return task;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "apply",
                "applied",
                "codec",
                "commit",
                "flush",
                "maintain",
                "snapshot",
                "Image.next",
                "Image.close",
                "query",
                "NodeListener"
            })
    void everyCallEndsAndTheDataIsKept(String code) throws IOException {
        boolean durable = code.equals("commit") || code.equals("flush");
        RaftNode<Long> node = impatient(machine(durable)).start();
        RaftSession<Long> session = eventually(node::openSession);
        session.propose(Counter.add(1), TestCluster.PATIENCE).join().orElseThrow();
        Map<String, Future<?>> calls = new LinkedHashMap<>();
        blocked = code;
        Await.until(
                code + " blocks",
                () -> {
                    CompletableFuture<?> trigger = trigger(code, node, session);
                    calls.put("the call that blocks", trigger);
                    CompletableFuture.anyOf(entered, trigger).exceptionally(_ -> "failed").join();
                    return entered.isDone();
                });

        calls.put("RaftSession.propose", session.propose(NOTHING, SHORT));
        session.close();
        calls.put("closeSession", node.closeSession(session.id()));
        assertEveryCallEnds(node, calls);
        assertCloseKeepsTheDirectory(node);
        assertSumAfterRestart(durable, 1);
    }

    private CompletableFuture<?> trigger(
            String code, RaftNode<Long> node, RaftSession<Long> session) {
        return switch (code) {
            case "codec" -> session.propose(NOTHING, SHORT);
            case "flush", "snapshot", "Image.next", "Image.close" ->
                    node.propose(NOTHING).thenCompose(_ -> node.snapshot());
            case "query" ->
                    node.read(() -> {
                        hook(code);
                        return 0;
                    });
            case "NodeListener" -> {
                node.node()
                        .addListener(
                                new NodeListener() {
                                    @Override
                                    public void membershipChanged(Members members) {
                                        hook(code);
                                    }
                                });
                yield entered;
            }
            default -> node.propose(NOTHING);
        };
    }

    private void assertEveryCallEnds(RaftNode<Long> node, Map<String, Future<?>> calls) {
        calls.put("propose", node.propose(NOTHING));
        calls.put("read", node.read(() -> 0));
        calls.put("lease read", node.read(ReadMode.LEASE, () -> 0));
        calls.put("readLocal", node.readLocal(() -> 0));
        calls.put("awaitReady", node.awaitReady(SHORT));
        calls.put("awaitApplied", node.awaitApplied(Long.MAX_VALUE));
        calls.put("openSession", node.openSession());
        calls.put("snapshot", node.snapshot());
        calls.put("addLearner", node.addLearner(1, cluster.address(1)));
        calls.put("addMember", node.addMember(1, cluster.address(1), SHORT));
        calls.put("promoteLearner", node.promoteLearner(2, SHORT));
        calls.put("removeMember", node.removeMember(2));
        calls.put("changeAddress", node.changeAddress(1, cluster.address(1)));
        calls.put("readmitMember", node.readmitMember(2));
        calls.put("transferLeadership", node.transferLeadership());
        calls.put("status", inBackground(node::status));
        calls.put("backup", inBackground(() -> node.backup(root.resolve("backup"))));
        calls.put(
                "backupLocal",
                inBackground(() -> node.backupLocal(OutputStream.nullOutputStream())));
        calls.put("Node.snapshot", node.node().snapshot(SHORT));
        calls.put("Node.readDirect", node.member.node().readDirect(ReadMode.READ_INDEX, null));
        calls.put("Node.confirmLeadership", node.member.node().confirmLeadership());
        calls.put("Node.transferLeadership", node.node().transferLeadership(null));
        calls.put(
                "Node.changeMembers",
                node.node().changeMembers(Members.NONE, node.node().members()));
        calls.forEach((name, call) -> Await.until(name + " ends", call::isDone));
        assertThat(node.status().stopReason()).isEmpty();
    }

    private void assertCloseKeepsTheDirectory(RaftNode<Long> node) {
        assertThatThrownBy(node::close)
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("stays locked");
        assertDirectoryInUse();
        release();
        node.node().whenClosed().join();
    }

    private void assertDirectoryInUse() {
        assertThatThrownBy(patient(machine(false)).listen(cluster.address(2))::start)
                .hasMessageContaining("is in use");
    }

    private void assertSumAfterRestart(boolean durable, long sum) {
        HookedMachine machine = machine(durable);
        Await.until(
                "the directory is free",
                () -> {
                    try {
                        cluster.start(patient(machine));
                        return true;
                    } catch (IOException refused) {
                        assertThat(refused).hasMessageContaining("is in use");
                        return false;
                    }
                });
        cluster.node(1).awaitReady().join();
        assertThat(cluster.node(1).read(machine.counter::sum).join()).isEqualTo(sum);
    }

    /** Leaves a directory with a snapshot of the sum 1, and returns a backup of it. */
    private Path prepare(boolean durable) throws IOException {
        Path backup = root.resolve("prepared");
        try (RaftNode<Long> node = patient(machine(durable)).start()) {
            node.propose(Counter.add(1)).join().orElseThrow();
            node.snapshot().join();
            node.backup(backup);
        }
        return backup;
    }

    @Test
    void everyCallEndsDuringARestore() throws IOException {
        prepare(false);
        blocked = "Loader.end";
        RaftNode<Long> node = impatient(machine(false)).start();
        entered.join();

        assertEveryCallEnds(node, new LinkedHashMap<>());
        assertCloseKeepsTheDirectory(node);
        assertSumAfterRestart(false, 1);
    }

    @Test
    void commandThatOutlivesItsCallerIsStillApplied() throws IOException {
        HookedMachine machine = machine(false);
        RaftNode<Long> node = cluster.start(patient(machine).requestTimeout(SHORT));
        node.awaitReady().join();
        blocked = "apply";
        Await.until(
                "the proposal times out",
                () -> node.propose(Counter.add(7)).join() instanceof RaftOutcome.Unknown);
        entered.join();
        release();

        assertThat(eventually(() -> node.read(machine.counter::sum))).isEqualTo(7);
    }

    @Test
    void closeAndPendingRequestsEndWhileTheLastFlushBlocks() throws IOException {
        prepare(true);
        RaftNode<Long> node = patient(machine(true)).closeTimeout(SHORT).start();
        node.awaitReady().join();
        CompletableFuture<Long> pending = node.awaitApplied(Long.MAX_VALUE, Duration.ofHours(1));
        blocked = "flush";

        assertThatThrownBy(node::close).hasMessageContaining("did not close within 250 ms");
        assertFails(pending, FailureReason.STOPPED, "stopped");
        assertCloseKeepsTheDirectory(node);
        assertSumAfterRestart(true, 1);
    }

    @ParameterizedTest
    @CsvSource({
        "start,open",
        "verify,open",
        "verify,Loader.take",
        "verifyBackup,open",
        "verifyBackup,restorer",
        "restore,Loader.end"
    })
    void toolTimesOutWithoutAFinding(String tool, String code) throws IOException {
        boolean durable = code.equals("open");
        Path backup = prepare(durable);
        HookedMachine machine = machine(durable);
        blocked = code;

        assertThatThrownBy(
                        () -> {
                            switch (tool) {
                                case "start" -> impatient(machine).start();
                                case "verify" ->
                                        OfflineTools.verify(cluster.directory(1), machine, SHORT);
                                case "verifyBackup" ->
                                        OfflineTools.verifyBackup(backup, machine, SHORT);
                                default ->
                                        impatient(machine)
                                                .directory(cluster.directory(2))
                                                .restore(backup);
                            }
                        })
                .isInstanceOf(IOException.class)
                .hasMessageContaining("did not return within 250 ms")
                .hasCauseInstanceOf(RaftException.class);
        assertThat(cluster.directory(2)).doesNotExist();
        if (durable && !tool.equals("verifyBackup")) {
            assertDirectoryInUse();
        }
        release();
        assertSumAfterRestart(durable, 1);
    }

    @Test
    void blockedListenerAndCallbackDelayNothing() throws IOException {
        blocked = "callback";
        try (RaftNode<Long> node = patient(machine(false)).start()) {
            node.addListener(
                    new RaftListener() {
                        @Override
                        public void onLeading(long term) {
                            hook("callback");
                        }
                    });
            entered.join();
            var _ = node.awaitApplied(10).thenRun(() -> hook("callback"));
            for (long sum = 1; sum <= 12; sum++) {
                assertThat(node.propose(Counter.add(1)).join().orElseThrow()).isEqualTo(sum);
            }
        }
    }

    /** Returns a builder whose machine stays in {@code open} until it is interrupted. */
    private RaftNodeBuilder<Long> slowToOpen(Runnable onInterrupt) {
        Thread caller = Thread.currentThread();
        HookedMachine machine =
                new HookedMachine.Durable(
                        root.resolve("sum"),
                        code -> {
                            if (code.equals("open")) {
                                assertThat(Thread.currentThread()).isSameAs(caller);
                                Await.until("open is interrupted", caller::isInterrupted);
                                onInterrupt.run();
                            }
                        });
        return patient(machine).inlineOpenTimeout(SHORT);
    }

    @Test
    void openOnTheCallingThreadTimesOut() throws IOException {
        prepare(true);
        RaftNodeBuilder<Long> builder =
                slowToOpen(() -> {
                    throw new IllegalStateException("interrupted");
                });

        assertThatThrownBy(builder::start)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("did not return within 250 ms");
        assertThat(Thread.interrupted()).isFalse();
        assertSumAfterRestart(true, 1);
    }

    @Test
    void openThatFinishesAfterItsDeadlineStartsTheMember() throws IOException {
        RaftNode<Long> node = cluster.start(slowToOpen(() -> {}));

        assertThat(Thread.interrupted()).isFalse();
        assertThat(node.propose(Counter.add(1)).join().orElseThrow()).isOne();
    }
}
