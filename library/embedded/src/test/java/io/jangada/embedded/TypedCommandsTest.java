package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.node.RaftCodec;
import io.jangada.node.StateMachine;
import io.jangada.node.TypedStateMachine;
import io.jangada.node.session.RequestId;
import io.jangada.node.session.RequestTracker;
import io.jangada.raft.Bytes;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;

class TypedCommandsTest {
    private static final RaftCodec<Long> LONG = RaftCodec.ofLong();
    private static final Bytes GARBAGE = Bytes.utf8("abc");

    @TempDir Path directory;

    @Test
    void proposersAndQueriesUseTheMembersCodecs() throws IOException {
        var repeat = RaftQuery.of("repeat", LONG, RaftCodec.ofString());
        try (var cluster =
                RaftTestCluster.start(
                        directory,
                        1,
                        _ -> new WordCounts(),
                        (builder, _) ->
                                builder.query(repeat, count -> "x".repeat(count.intValue())))) {
            RaftNode<Long> node = cluster.node(1);
            RaftSession<Long> session = node.openSession().join();

            assertThat(node.proposer(WordCounts.class).propose("a").join().orElseThrow())
                    .isEqualTo(1);
            assertThat(session.proposer(WordCounts.class).propose("a").join().orElseThrow())
                    .isEqualTo(2);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> node.proposer(GuideTest.Counter.class))
                    .withMessageContainingAll("WordCounts, not a", "Counter");

            assertThat(node.read(repeat, 2L).join()).isEqualTo("xx");
            ClusterTestBase.assertFails(
                    node.read(repeat, -1L), FailureReason.INVALID, "count is negative");
            ClusterTestBase.assertFails(
                    node.read(WordCounts.COUNT, "a"),
                    FailureReason.INVALID,
                    "has registered [repeat]");
            ClusterTestBase.assertFails(
                    node.read(RaftQuery.of("repeat", LONG, LONG), 8L),
                    FailureReason.INVALID,
                    "answers is \"string\"");
        }
    }

    @Test
    void rejectsBadCommandsOnEveryPathAndKeepsRunning() throws IOException {
        try (var cluster = RaftTestCluster.start(directory, 1, GuideTest.Counter::new)) {
            RaftNode<Long> node = cluster.node(1);
            RaftSession<Long> session = node.openSession().join();
            RequestId id = Objects.requireNonNull(new RequestTracker(session.id()).tryBegin());
            String undecodable = "the codec \"long\" cannot decode 3 bytes";
            String wrong = "has the codec \"string\", but the state machine has \"long\"";
            RaftCodec<Long> broken =
                    RaftCodec.of("long", size -> new byte[size.intValue()], _ -> 0L);

            assertInvalid(node.propose(GARBAGE), undecodable);
            assertInvalid(node.propose(id, GARBAGE), undecodable);
            assertInvalid(session.propose(GARBAGE), undecodable);
            assertInvalid(node.propose(broken, 3L), undecodable);
            assertInvalid(node.propose(broken, -1L), "cannot encode a java.lang.Long");
            assertInvalid(node.propose(RaftCodec.ofString(), "8 bytes!"), wrong);
            assertInvalid(session.propose(RaftCodec.ofString(), "8 bytes!"), wrong);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> node.node().propose(id, GARBAGE, Bytes.EMPTY).join())
                    .withMessageContaining(undecodable);

            assertThat(session.propose(LONG, 5L).join().orElseThrow()).isEqualTo(5);
            assertThat(node.propose(RaftCodec.ofBytes(), LONG.encode(1L)).join().orElseThrow())
                    .isEqualTo(6);
        }
    }

    @Test
    void durableMachineIsTypedToo() throws IOException {
        try (var cluster =
                RaftTestCluster.start(
                        directory, 1, () -> new FileCounter(directory.resolve("sum")))) {
            assertInvalid(cluster.node(1).propose(GARBAGE), "\"decimal\" cannot decode");
            cluster.node(1).propose(FileCounter.COMMANDS, 5L).join().orElseThrow();

            cluster.restart(1);

            assertThat(cluster.awaitLeader().read(cluster.machine(1)::sum).join()).isEqualTo(5);
            assertThat(cluster.machine(1).commands()).isZero();
        }
    }

    @Test
    void hostedGroupIsTypedToo() throws IOException {
        String address = "127.0.0.1:" + FreePorts.free();
        try (RaftHost<Long> host =
                RaftHost.<Long>builder(
                                _ -> RaftNode.builder(new Sum(LONG)).requestTimeout(Await.TIMEOUT))
                        .cluster("typed")
                        .directory(directory)
                        .address(address)
                        .start()) {
            host.createGroup(7, List.of(address)).join();
            host.group(7).awaitReady().join();

            assertInvalid(host.group(7).propose(GARBAGE), "cannot decode");
            assertThat(host.group(7).propose(LONG, 5L).join().orElseThrow()).isEqualTo(5);
        }
    }

    private static final class Sum implements TypedStateMachine<Long, Long> {
        private final RaftCodec<Long> codec;
        private long sum;

        Sum(RaftCodec<Long> codec) {
            this.codec = codec;
        }

        @Override
        public RaftCodec<Long> commandCodec() {
            return codec;
        }

        @Override
        public Long apply(long index, Long amount) {
            return sum += amount;
        }
    }

    @Test
    void neverSkipsACommittedCommandThatItCannotDecode() throws IOException {
        AtomicReference<RaftCodec<Long>> codec = new AtomicReference<>(LONG);
        try (var cluster =
                RaftTestCluster.start(
                        directory, 1, () -> new Sum(Objects.requireNonNull(codec.get())))) {
            cluster.node(1).propose(LONG, 5L).join().orElseThrow();

            codec.set(FileCounter.COMMANDS);
            RaftNode<Long> wrong = cluster.restart(1);
            Await.until("the member stops", () -> wrong.status().stopReason().isPresent());
            assertThat(wrong.status().stopReason().orElseThrow())
                    .contains("start this member with a codec that reads it");

            codec.set(LONG);
            cluster.restart(1);
            assertThat(cluster.awaitLeader().propose(LONG, 1L).join().orElseThrow()).isEqualTo(6);
        }
    }

    private RaftTestCluster<Sum, Long> startThree(Map<Long, RaftCodec<Long>> codecs)
            throws IOException {
        return RaftTestCluster.<Sum, Long>start(
                directory,
                3,
                id -> new Sum(codecs.getOrDefault(id, LONG)),
                (builder, _) -> builder.requestTimeout(Await.TIMEOUT));
    }

    @Test
    void refusesMemberWithAnotherCodec() throws IOException {
        Map<Long, RaftCodec<Long>> codecs = new TreeMap<>();
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger("io.jangada");
        Handler handler =
                new StreamHandler() {
                    @Override
                    public void publish(LogRecord line) {
                        lines.add(line.getMessage());
                    }
                };
        logger.addHandler(handler);
        try (var cluster = startThree(codecs)) {
            codecs.put(3L, FileCounter.COMMANDS);
            var stray = cluster.restart(3).propose(FileCounter.COMMANDS, 5L);
            String refusal = "command codec differs: this member has decimal, the peer";
            Await.until(() -> lines.toString().contains(refusal));

            assertThat(cluster.awaitLeader().propose(LONG, 1L).join().orElseThrow()).isEqualTo(1);
            assertThat(cluster.node(3).status().stopReason()).isEmpty();
            codecs.clear();
            assertThat(cluster.restart(3).propose(LONG, 1L).join().orElseThrow()).isEqualTo(2);
            assertThat(stray.join()).isNotInstanceOf(RaftOutcome.Applied.class);
        } finally {
            logger.removeHandler(handler);
        }
    }

    @Test
    void rejectsNewCommandUntilTheMembersAreUpgraded() throws IOException {
        RaftCodec<Long> next = LONG.withVersion(2, amount -> amount < 0);
        Map<Long, RaftCodec<Long>> codecs = new TreeMap<>(Map.of(1L, next));
        try (var cluster = startThree(codecs)) {
            RaftNode<Long> node = cluster.node(1);
            assertThat(node.propose(next, 5L).join().orElseThrow()).isEqualTo(5);
            assertInvalid(node.propose(next, -1L), "needs version 2 of the codec \"long\"");

            for (long id = 2; id <= 3; id++) {
                codecs.put(id, next);
                cluster.restart(id);
            }
            Await.until(() -> !(node.propose(next, -1L).join() instanceof RaftOutcome.Rejected));
            assertThat(node.propose(next, 0L).join().orElseThrow()).isEqualTo(4);
        }
    }

    @Test
    void opensNoSessionThatWouldStopAPeer() throws IOException {
        try (var cluster =
                RaftTestCluster.<StateMachine<Long>, Long>start(
                        directory,
                        2,
                        id -> id == 1 ? new GuideTest.Counter() : new Sum(LONG),
                        (_, _) -> {})) {
            assertThat(TestCluster.failureOf(cluster.node(1).openSession()))
                    .hasMessageContaining("resultCodec() on every member");
            assertThat(cluster.node(2).propose(LONG, 1L).join().orElseThrow()).isEqualTo(1);
        }
    }

    private static void assertInvalid(CompletableFuture<RaftOutcome<Long>> proposal, String text) {
        ClusterTestBase.assertRejected(proposal.join(), FailureReason.INVALID);
        assertThat(proposal.join().toString()).contains(text);
    }
}
