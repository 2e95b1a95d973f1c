package io.jangada.e2e.clients;

import static io.jangada.testing.server.SessionCalls.attempt;
import static io.jangada.testing.server.SessionCalls.kv;
import static io.jangada.testing.server.SessionCalls.open;
import static io.jangada.testing.server.SessionCalls.overwriteInFailureBranch;
import static io.jangada.testing.server.SessionCalls.put;
import static io.jangada.testing.server.SessionCalls.text;
import static io.jangada.testing.server.SessionCalls.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrantResponse;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.api.mvccpb.KeyValue;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.MetricsScraper;
import io.jangada.testing.Await;
import io.jangada.testing.server.SessionCalls.Rejection;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A plain gRPC client that opts in by metadata retries at other members of three processes. In CI,
 * SessionServiceTest, SessionRetrySimulationTest and ExactlyOnceCases cover retries.
 */
@Tag("slow")
final class SessionIT {
    private static final int SNAPSHOT_ENTRIES = 50;
    private static final LeaseGrantRequest GRANT =
            LeaseGrantRequest.newBuilder().setTTL(3600).build();

    @RegisterExtension
    static final EndToEndCluster CLUSTER =
            EndToEndCluster.of(
                    "--heartbeat-interval=50",
                    "--election-timeout=500",
                    "--snapshot-count=" + SNAPSHOT_ENTRIES,
                    "--snapshot-catchup-entries=0");

    /** Sends a call to a member on a new connection, and repeats it while no leader answers. */
    private static <T> T at(int member, Function<Channel, T> call) {
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(CLUSTER.endpoint(member)).usePlaintext().build();
        AtomicReference<T> response = new AtomicReference<>();
        try {
            Await.until(
                    "an answer from member " + member,
                    () -> {
                        try {
                            response.set(call.apply(channel));
                            return true;
                        } catch (StatusRuntimeException error) {
                            if (error.getStatus().getCode() != Status.Code.UNAVAILABLE) {
                                throw error;
                            }
                            return false;
                        }
                    });
            return Objects.requireNonNull(response.get());
        } finally {
            channel.shutdownNow();
        }
    }

    /** The parts of three responses that must be the same for every attempt at every member. */
    private record Answers(long revision, KeyValue previous, long lease, Rejection largeTxn) {
        static Answers from(int member, String session) {
            PutResponse put =
                    at(member, channel -> kv(attempt(channel, session, 3)).put(put("a", "new")));
            LeaseGrantResponse lease =
                    at(
                            member,
                            channel ->
                                    LeaseGrpc.newBlockingStub(attempt(channel, session, 4))
                                            .leaseGrant(GRANT));
            Function<Channel, TxnResponse> txn =
                    channel ->
                            kv(attempt(channel, session, 5)).txn(overwriteInFailureBranch("large"));
            // Only the attempt that applies the transaction gets its response.
            Rejection largeTxn =
                    Rejection.of(() -> IntStream.range(0, 2).forEach(_ -> at(member, txn)));
            return new Answers(
                    put.getHeader().getRevision(), put.getPrevKv(), lease.getID(), largeTxn);
        }
    }

    private static long metric(int member, String name) {
        return MetricsScraper.read(CLUSTER.endpoint(member), name);
    }

    @Test
    void retriesGetTheFirstAnswerAfterALeaderKillAndASnapshot() {
        int leader = CLUSTER.awaitLeader();
        int[] survivors = EndToEndCluster.others(leader);
        String session = at(leader, channel -> open(channel, 3600));
        var _ = at(leader, channel -> kv(attempt(channel, session, 1)).put(put("a", "old")));
        var _ =
                at(
                        leader,
                        channel ->
                                kv(attempt(channel, session, 2))
                                        .put(put("large", "v".repeat(70_000))));
        Answers first = Answers.from(leader, session);
        assertThat(first.previous().getValue()).isEqualTo(text("old"));
        assertThat(first.largeTxn())
                .isEqualTo(Rejection.unavailableAfterFailureBranch(first.revision() + 1));

        CLUSTER.kill(leader);
        CLUSTER.awaitLeader(survivors);
        for (int member : survivors) {
            assertThat(Answers.from(member, session)).isEqualTo(first);
        }
        long lastIndex = CLUSTER.awaitStatus(survivors[0]).raftIndex();
        Await.until(
                "the survivors have compacted their logs",
                () -> {
                    var _ = at(survivors[0], channel -> kv(channel).put(put("filler", "")));
                    return IntStream.of(survivors)
                            .allMatch(member ->
                                    metric(member, "jangada_log_first_index") > lastIndex + 1);
                });

        CLUSTER.start(leader);
        CLUSTER.awaitServing(leader);
        assertThat(metric(leader, "jangada_snapshots_restored_total")).isPositive();
        assertThat(Answers.from(leader, session)).isEqualTo(first);

        String idle = at(leader, channel -> open(channel, 1));
        Await.sparingly(
                "the idle session expires",
                () -> metric(leader, "jangada_sessions_expired_total") > 0);
        assertThat(
                        Rejection.of(() ->
                                at(
                                        leader,
                                        channel ->
                                                kv(attempt(channel, idle, 1)).put(put("a", "x")))))
                .isEqualTo(Rejection.expired());
        assertThat((long) at(leader, channel -> version(channel, "a"))).isEqualTo(2);
        assertThat((long) at(leader, channel -> version(channel, "large"))).isEqualTo(2);
    }
}
