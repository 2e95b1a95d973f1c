package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.embedded.internal.TransferRequest;
import io.jangada.embedded.internal.member.TransferForwarder;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.session.RequestId;
import io.jangada.node.session.ResultCodec;
import io.jangada.node.session.SessionId;
import io.jangada.node.session.SessionLimits;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Proposals, reads, sessions and callbacks of running members. */
@Tag("long")
class RequestsTest extends ClusterTestBase {
    @Test
    void readsRunBetweenCommands() throws IOException {
        CompletableFuture<Thread> applyThread = new CompletableFuture<>();
        Counter counter =
                new Counter() {
                    @Override
                    public Long apply(long index, Bytes command) {
                        applyThread.complete(Thread.currentThread());
                        return super.apply(index, command);
                    }
                };
        RaftNode<Long> node = cluster.start(cluster.withFounders(cluster.builder(1, counter), 1));
        for (long sum = 1; sum <= 5; sum++) {
            CompletableFuture<RaftOutcome<Long>> write = node.propose(Counter.add(1));
            assertThat(node.read(Thread::currentThread).join()).isSameAs(applyThread.join());
            assertThat(write.join().orElseThrow()).isEqualTo(sum);
            assertThat(node.read(ReadMode.LEASE, counter::sum).join()).isEqualTo(sum);
        }
        assertThatThrownBy(() -> node.read(() -> Long.parseLong("x")).join())
                .hasCauseInstanceOf(NumberFormatException.class);
        assertThat(node.status().isReady()).isTrue();
        assertFails(
                node.awaitApplied(1_000, Duration.ofMillis(1)),
                FailureReason.TIMED_OUT,
                "timed out");
        cluster.stop(1);

        RaftNode<Long> restarted = cluster.start(cluster.founder(1, 1).commandBytesMax(2));
        assertThat(restarted.readLocal(cluster.counter(1)::sum).join()).isEqualTo(5);
        assertRejected(restarted.propose(Counter.add(100)).join(), FailureReason.TOO_LARGE);
    }

    @Test
    void snapshotsFollowTheSettingsAndLeadingFollowsTheReplay() throws IOException {
        RaftNode<Long> node = cluster.start(cluster.founder(1, 1).snapshotAfterEntries(4));
        assertThat(node.membership().voters()).containsExactly(1L);
        for (int command = 0; command < 5; command++) {
            cluster.add(1, 1);
        }
        Await.until("a snapshot", () -> node.status().snapshotIndex() > 0);
        cluster.stop(1);

        RaftNodeBuilder<Long> builder = cluster.founder(1, 1);
        Counter counter = cluster.counter(1);
        CompletableFuture<Long> sumWhenLeading = new CompletableFuture<>();
        cluster.start(
                builder.listener(
                        new RaftListener() {
                            @Override
                            public void onLeading(long term) {
                                sumWhenLeading.complete(counter.sum());
                            }
                        }));

        assertThat(sumWhenLeading.join()).isEqualTo(5);
    }

    @Test
    void snapshotIsDueBySizeOrByTime() throws IOException {
        RaftNode<Long> bySize = cluster.start(cluster.founder(1, 1).snapshotAfterBytes(1000));
        cluster.add(1, 1);
        long large = bySize.status().commitIndex() + 1;
        assertThat(bySize.status().snapshotIndex()).isZero();
        bySize.propose(Bytes.utf8("0".repeat(1000))).join().orElseThrow();
        Await.until("a snapshot", () -> bySize.status().snapshotIndex() >= large);
        cluster.stop(1);

        RaftNode<Long> byTime =
                cluster.start(cluster.founder(1, 1).snapshotInterval(Duration.ofMillis(50)));
        long first = bySize.status().snapshotIndex();
        Await.until(
                "another snapshot",
                () -> cluster.add(1, 1) > 0 && byTime.status().snapshotIndex() > first);
    }

    @Test
    void leaderIgnoresMalformedAndOutdatedTransferRequests() throws IOException {
        RaftNode<Long> node = cluster.start(cluster.founder(1, 1));
        node.awaitReady().join();
        Await.until("leading", () -> node.status().isLeader());
        long term = node.status().term();
        Bytes valid = new TransferRequest(term, new ServerId(2)).encode();
        byte[] otherKind = valid.toArray();
        otherKind[0]++;

        assertThat(isAnswered(node, valid)).isTrue();
        assertThat(isAnswered(node, new TransferRequest(term - 1, null).encode())).isFalse();
        assertThat(isAnswered(node, Bytes.owned(otherKind))).isFalse();
        for (int size = 0; size < valid.size(); size++) {
            assertThat(isAnswered(node, valid.slice(0, size))).isFalse();
        }
    }

    private static boolean isAnswered(RaftNode<Long> node, Bytes request) {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        TransferForwarder.answer(
                node.member.node(), request, response -> answered.complete(response != null));
        return answered.join();
    }

    @Test
    void exceptionInApplyFailsMemberAndLeavesOutcomeUnknown() throws IOException {
        RaftNode<Long> node = cluster.start(cluster.founder(1, 1));
        cluster.add(1, 1);
        RecordingListener events = new RecordingListener();
        node.addListener(events);
        events.await("leading");

        RaftOutcome<Long> outcome = node.propose(Bytes.utf8("not a number")).join();

        assertThat(outcome).isInstanceOf(RaftOutcome.Unknown.class);
        assertThatThrownBy(outcome::orElseThrow)
                .isInstanceOfSatisfying(
                        RaftException.class,
                        failure -> assertThat(failure.mayHaveTakenEffect()).isTrue());
        events.await("failed member 1 has failed");
        // The listener may have been added before the member announced its leadership.
        assertThat(events.events)
                .startsWith("members [1] []")
                .containsSequence("leading", "no leader");
        assertRejected(node.propose(Counter.add(1)).join(), FailureReason.STOPPED);
        assertFails(node.read(() -> 0), FailureReason.STOPPED, "NumberFormatException");
        assertThat(node.status().isLeader()).isFalse();
    }

    @Test
    void blockedCallbacksStallNeitherMemberNorOtherCallbacks() throws IOException {
        CompletableFuture<Void> release = new CompletableFuture<>();
        RecordingListener blocked =
                new RecordingListener() {
                    @Override
                    void record(String event) {
                        super.record(event);
                        release.join();
                    }
                };
        RaftNode<Long> node = cluster.start(cluster.founder(1, 1).listener(blocked));
        try {
            // No leader is known yet, so the callback is attached before the future completes.
            CompletableFuture<Long> nested =
                    node.propose(Counter.add(1))
                            .thenApply(_ -> node.propose(Counter.add(1)).join().orElseThrow());
            assertThat(nested.join()).isEqualTo(2);
            assertThat(blocked.events).containsExactly("members [1] []");
        } finally {
            release.complete(null);
        }
        blocked.await("leading");

        node.addListener(
                new RaftListener() {
                    @Override
                    public void onLeading(long term) {
                        node.close();
                    }
                });
        Await.until("closed", () -> blocked.events.getLast().equals("no leader"));
        cluster.stop(1);
        assertThat(cluster.start(cluster.founder(1, 1)).id()).isEqualTo(1);
    }

    @Test
    void executorThatBlocksOrRejectsLosesNothing() throws IOException {
        CompletableFuture<Void> release = new CompletableFuture<>();
        AtomicInteger submitted = new AtomicInteger();
        Executor hostile =
                task -> {
                    release.join();
                    if (submitted.incrementAndGet() % 2 == 0) {
                        throw new RejectedExecutionException("full");
                    }
                    task.run();
                };
        RecordingListener events = new RecordingListener();
        RaftNode<Long> node =
                cluster.start(cluster.founder(1, 1).executor(hostile).listener(events));
        List<CompletableFuture<RaftOutcome<Long>>> outcomes =
                Stream.generate(() -> node.propose(Counter.add(1))).limit(10).toList();
        try {
            Await.until("commands", () -> node.node().stats().proposalsPending() == 0);
            assertThat(node.node().read().join()).isInstanceOf(ReadOutcome.Ready.class);
            assertThat(outcomes).noneMatch(CompletableFuture::isDone);
            cluster.stop(1);
            assertThat(events.events).isEmpty();
        } finally {
            release.complete(null);
        }

        assertThat(outcomes.stream().map(outcome -> outcome.join().orElseThrow()))
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.rangeClosed(1, 10).boxed().toList());
        events.await("leading");
    }

    @Test
    void sessionAppliesEachCommandOnceThroughTimeouts() throws IOException {
        Duration brief = Duration.ofMillis(500);
        cluster.start(cluster.founder(1, 2).requestTimeout(brief));
        cluster.start(cluster.founder(2, 2));
        RaftNode<Long> first = cluster.node(1);
        SessionId remote = openPatiently(cluster.node(2)).id();
        RaftSession<Long> session = openPatiently(first);
        RequestId request = new RequestId(remote, 1, 1);
        assertThat(cluster.node(2).propose(request, Counter.add(2)).join().orElseThrow())
                .isEqualTo(2);

        // While member 1 applies nothing, its attempts commit and then time out.
        CompletableFuture<Void> release = new CompletableFuture<>();
        CompletableFuture<Void> entered = new CompletableFuture<>();
        var _ = first.node().query(() -> entered.complete(null) && release.join() == null);
        CompletableFuture<RaftOutcome<Long>> retried;
        try {
            entered.join();
            long failed = first.node().stats().proposalsFailed();
            retried = session.propose(Counter.add(40), TestCluster.PATIENCE);
            // At once: later a follower would find itself behind, and reject every attempt.
            assertThat(session.propose(Counter.add(0), brief.dividedBy(5)).join())
                    .isInstanceOf(RaftOutcome.Unknown.class);
            // Only these two first attempts are certain to time out.
            Await.until("timeouts", () -> first.node().stats().proposalsFailed() >= failed + 2);
        } finally {
            release.complete(null);
        }
        assertThat(retried.join().orElseThrow()).isEqualTo(42);

        RaftOutcome<Long> again = first.propose(request, Counter.add(2)).join();
        while (!(again instanceof RaftOutcome.Applied)) {
            again = first.propose(request, Counter.add(2)).join();
        }
        assertThat(again.toString()).endsWith("result=2, repeated]");
        assertThat(cluster.sum(2)).isEqualTo(42);

        RaftNode<Long> second = cluster.node(2);
        assertRejected(second.propose(request, Counter.add(3)).join(), FailureReason.INVALID);
        second.closeSession(remote).join();
        assertRejected(
                second.propose(request, Counter.add(2)).join(), FailureReason.SESSION_EXPIRED);
        session.close();
        assertRejected(session.propose(Counter.add(1)).join(), FailureReason.SESSION_EXPIRED);
    }

    private static RaftSession<Long> openPatiently(RaftNode<Long> node) {
        while (true) {
            RaftSession<Long> session = node.openSession().exceptionally(_ -> null).join();
            if (session != null) {
                return session;
            }
        }
    }

    @Test
    void sessionReportsUnavailableResultAndFullWindow() throws IOException {
        Counter counter =
                new Counter() {
                    @Override
                    public ResultCodec<Long> resultCodec() {
                        return ResultCodec.of(
                                _ -> Bytes.owned(new byte[SessionLimits.RESPONSE_BYTES_MAX + 1]),
                                _ -> 0L);
                    }
                };
        RaftNode<Long> node = cluster.start(cluster.withFounders(cluster.builder(1, counter), 1));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> node.openSession(Duration.ofMillis(99)).join())
                .withMessageStartingWith("idleTimeout in ms must be from 100");
        RequestId request = new RequestId(node.openSession().join().id(), 1, 1);
        RaftOutcome.Applied<Long> applied =
                (RaftOutcome.Applied<Long>) node.propose(request, Counter.add(1)).join();
        RaftOutcome.Applied<Long> again =
                (RaftOutcome.Applied<Long>) node.propose(request, Counter.add(1)).join();

        assertThat(applied.result()).isEqualTo(1);
        assertThat(again.index()).isEqualTo(applied.index());
        assertThat(again.hasResult()).isFalse();
        assertThatIllegalStateException().isThrownBy(again::result);

        RaftSession<Long> session = node.openSession().join();
        CompletableFuture<Void> release = new CompletableFuture<>();
        CompletableFuture<Void> entered = new CompletableFuture<>();
        var _ = node.readLocal(() -> entered.complete(null) && release.join() == null);
        List<CompletableFuture<RaftOutcome<Long>>> window;
        try {
            entered.join();
            window =
                    Stream.generate(() -> session.propose(Counter.add(1)))
                            .limit(SessionLimits.WINDOW)
                            .toList();
            assertRejected(session.propose(Counter.add(1)).join(), FailureReason.BUSY);
        } finally {
            release.complete(null);
        }
        assertThat(window).allMatch(outcome -> outcome.join() instanceof RaftOutcome.Applied);
        assertThat(session.propose(Counter.add(1)).join().orElseThrow())
                .isEqualTo(SessionLimits.WINDOW + 2);
    }
}
