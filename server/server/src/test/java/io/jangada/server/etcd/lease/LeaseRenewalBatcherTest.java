package io.jangada.server.etcd.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.database.internal.timer.LeaseExpirer;
import io.jangada.database.internal.timer.LeaseTimer;
import io.jangada.raft.Bytes;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** A batcher on a manual clock, whose calls to another member the test answers. */
final class LeaseRenewalBatcherTest {
    private static final long SECOND = 1_000_000_000;

    private final AtomicLong now = new AtomicLong();
    private boolean answersPings;

    @Test
    void leaderIsSilentOnlyWhileItAnswersNeitherQueriesNorPings(@TempDir Path folder)
            throws Exception {
        List<Integer> ports = FreePorts.free(2);
        try (TestMember one = TestMember.launch(folder, ports, 0, "--election-timeout=1000");
                TestMember two = TestMember.launch(folder, ports, 1, "--election-timeout=1000")) {
            one.awaitReady();
            two.awaitReady();
            Replica follower = (one.replica().isLeader() ? two : one).replica();

            assertThat(silenceAfterThreeSeconds(follower)).isEqualTo(3 * SECOND);
            answersPings = true;
            assertThat(silenceAfterThreeSeconds(follower)).isZero();
        }
    }

    @Test
    void queriesWaitOnlyForTheBatchInFlight(@TempDir Path folder) throws Exception {
        List<Integer> ports = FreePorts.free(2);
        try (TestMember one = TestMember.launch(folder, ports, 0, "--election-timeout=1000");
                TestMember two = TestMember.launch(folder, ports, 1, "--election-timeout=1000")) {
            one.awaitReady();
            two.awaitReady();
            Replica follower = (one.replica().isLeader() ? two : one).replica();
            var timer = new LeaseTimer(follower, now::get, () -> 1, () -> {});
            Queue<Consumer<@Nullable Bytes>> inFlight = new ArrayDeque<>();
            LeaseRenewalBatcher.PeerRpc leader =
                    (_, request, _, callback) -> {
                        if (!request.isEmpty()) {
                            inFlight.add(callback);
                        }
                    };
            var batcher = batcher(follower, timer, leader);
            List<Long> results = new ArrayList<>();

            for (long id = 1; id <= 3; id++) {
                batcher.submit(renewal(id, results::add));
                timer.doWork();
            }
            assertThat(inFlight).hasSize(1);
            inFlight.remove().accept(seconds(10));
            timer.doWork();
            assertThat(inFlight).hasSize(1);
            inFlight.remove().accept(seconds(20, 30));
            timer.doWork();

            assertThat(results).containsExactly(10L, 20L, 30L);
            now.addAndGet(SECOND / 10); // The batches share one task that looks for silence.
            timer.doWork();
            assertThat(timer.patience(SECOND)).as("no timeout is left").isEqualTo(SECOND);

            batcher.submit(renewal(4, results::add));
            timer.doWork();
            batcher.submit(renewal(5, results::add));
            now.addAndGet(SECOND / 10);
            timer.doWork();
            assertThat(inFlight).as("a slow batch holds back no other").hasSize(2);
            inFlight.remove().accept(seconds(LeaseExpirer.RETRY));
            inFlight.remove().accept(null);
            timer.doWork();
            assertThat(inFlight).as("retries pause").isEmpty();
            now.addAndGet(SECOND / 20);
            timer.doWork();
            assertThat(inFlight).as("each kind of retry has its own batch").hasSize(2);

            batcher.close();
            batcher.submit(renewal(6, results::add));
            timer.doWork();
            assertThat(results.subList(3, results.size()))
                    .hasSize(3)
                    .containsOnly(PendingQuery.UNKNOWN);
        }
    }

    @Test
    void firstRenewalOfATermWaitsForTheTakeoverAndNotForARetry(@TempDir Path folder)
            throws Exception {
        try (TestMember member = TestMember.start(folder)) {
            var grant = LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build();
            var _ = LeaseGrpc.newBlockingStub(member.channel()).leaseGrant(grant);
            var timer = new LeaseTimer(member.replica(), now::get, () -> 1, () -> {});
            List<Long> results = new ArrayList<>();

            batcher(member.replica(), timer, (_, _, _, _) -> {}).submit(renewal(7, results::add));
            Await.until(() -> !timer.doWork() && !results.isEmpty());

            assertThat(results).containsExactly(600L);
        }
    }

    @Test
    void leaderAnswersAtOnceAfterAConfirmation(@TempDir Path folder) throws Exception {
        try (TestMember member = TestMember.start(folder)) {
            var grant = LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build();
            var _ = LeaseGrpc.newBlockingStub(member.channel()).leaseGrant(grant);
            var timer = new LeaseTimer(member.replica(), now::get, () -> 1, () -> {});
            var batcher = batcher(member.replica(), timer, (_, _, _, _) -> {});
            PendingQuery renewal = renewal(7, _ -> {});
            batcher.submit(renewal);

            Await.until(() -> {
                timer.doWork();
                return member.replica().node().confirmLeadership().join()
                        && batcher.answerAtOnce(renewal.query) == 600;
            });
        }
    }

    private static PendingQuery renewal(long id, LongConsumer results) {
        return new PendingQuery(/* renew= */ true, id) {
            @Override
            void onResult(long seconds) {
                results.accept(seconds);
            }
        };
    }

    private static Bytes seconds(long... results) {
        ByteBuffer encoded = ByteBuffer.allocate(results.length * Long.BYTES);
        encoded.asLongBuffer().put(results);
        return Bytes.owned(encoded.array());
    }

    private LeaseRenewalBatcher batcher(
            Replica replica, LeaseTimer timer, LeaseRenewalBatcher.PeerRpc leader) {
        return new LeaseRenewalBatcher(
                replica, timer, now::get, leader, Duration.ofSeconds(7), Duration.ofSeconds(1));
    }

    private long silenceAfterThreeSeconds(Replica follower) {
        var timer = new LeaseTimer(follower, now::get, () -> 1, () -> {});
        LeaseRenewalBatcher.PeerRpc leader =
                (_, request, _, callback) -> {
                    if (request.isEmpty() && answersPings) {
                        callback.accept(Bytes.EMPTY);
                    }
                };
        var batcher = batcher(follower, timer, leader);
        batcher.submit(renewal(1, _ -> {}));
        timer.doWork();
        now.addAndGet(3 * SECOND);
        timer.doWork();
        return batcher.leaderSilenceNanos();
    }
}
