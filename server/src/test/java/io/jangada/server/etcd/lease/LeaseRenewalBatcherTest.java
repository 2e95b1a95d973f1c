package io.jangada.server.etcd.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.database.internal.timer.LeaseTimer;
import io.jangada.raft.Bytes;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.support.TestMember;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** A follower's batcher on a manual clock, whose calls to the leader the test answers. */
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

    private long silenceAfterThreeSeconds(Replica follower) {
        var timer = new LeaseTimer(follower, now::get, () -> 1, () -> {});
        LeaseRenewalBatcher.PeerRpc leader =
                (_, request, _, callback) -> {
                    if (request.isEmpty() && answersPings) {
                        callback.accept(Bytes.EMPTY);
                    }
                };
        var batcher =
                new LeaseRenewalBatcher(
                        follower,
                        timer,
                        now::get,
                        leader,
                        Duration.ofSeconds(7),
                        Duration.ofSeconds(1));
        batcher.renew(1, _ -> {});
        timer.turn();
        now.addAndGet(3 * SECOND);
        timer.turn();
        return batcher.leaderSilenceNanos();
    }
}
