package io.jangada.node;

import static io.jangada.node.support.VirtualCluster.MILLISECOND;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Settings;

import org.junit.jupiter.api.Test;

import java.time.Duration;

/** Counts the turns that timers give to drivers which sleep for as long as they say. */
final class IdleMemberTest {
    private static final long SECOND = 1_000 * MILLISECOND;

    private static VirtualCluster idleCluster(int size) {
        VirtualCluster cluster = new VirtualCluster(1, size, Settings.of(100, 1_000));
        cluster.inOrder = true;
        for (VirtualMember each : cluster.all()) {
            each.driver.sleepsWhenIdle = true;
            each.driver.idleNanosMax = 3_600 * SECOND;
        }
        cluster.await(cluster.leader().add(1));
        cluster.run(3 * SECOND);
        cluster.all().forEach(each -> each.driver.timedTurns = 0);
        return cluster;
    }

    @Test
    void onlyTheLeaderWakesByTimeAndOncePerHeartbeat() {
        VirtualCluster cluster = idleCluster(3);
        cluster.run(2 * SECOND);
        assertThat(cluster.leader().driver.timedTurns).isEqualTo(20);
        assertThat(cluster.follower().driver.timedTurns).isZero();
    }

    @Test
    void soleMemberWakesOncePerHeartbeatInterval() {
        VirtualCluster cluster = idleCluster(1);
        cluster.run(2 * SECOND);
        assertThat(cluster.leader().driver.timedTurns).isEqualTo(20);
    }

    @Test
    void writeResumesTheTicks() {
        VirtualCluster cluster = idleCluster(3);
        cluster.await(cluster.leader().add(1));
        assertThat(cluster.all())
                .extracting(each -> each.member.driver().patience(SECOND))
                .containsOnly(50 * MILLISECOND);
    }

    @Test
    void silenceResumesTheTicks() {
        VirtualCluster cluster = idleCluster(3);
        cluster.partitioned.add(cluster.leader().id);
        cluster.run(300 * MILLISECOND);
        cluster.all().forEach(each -> each.driver.timedTurns = 0);
        cluster.run(500 * MILLISECOND);
        assertThat(cluster.all()).extracting(each -> each.driver.timedTurns).containsOnly(10);
    }

    @Test
    void idleFollowerExpiresARequestAtTheNextHeartbeat() {
        VirtualCluster cluster = idleCluster(3);
        var request = cluster.follower().member.awaitApplied(1_000, Duration.ofSeconds(1));
        cluster.run(SECOND + 100 * MILLISECOND);
        assertThat(request).isCompletedWithValue(new ReadOutcome.Refused(Reason.TIMED_OUT));
    }
}
