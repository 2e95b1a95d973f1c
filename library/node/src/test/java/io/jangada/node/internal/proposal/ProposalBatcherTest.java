package io.jangada.node.internal.proposal;

import static io.jangada.node.support.VirtualCluster.MILLISECOND;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Outcome;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Bytes;
import io.jangada.raft.Settings;

import org.junit.jupiter.api.Test;

import java.util.LongSummaryStatistics;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Proposals are batched if the state machine asks for it, and only behind one in flight. */
final class ProposalBatcherTest {
    private static final long LINGER = 16 * MILLISECOND;

    /** The latency of a follower's proposal without batching: four messages. */
    private static final long ROUND_TRIP = 4 * MILLISECOND;

    private final VirtualCluster world = new VirtualCluster(1, 3, Settings.of(100, 1000));
    private final VirtualMember leader = world.leader();

    private void linger(long nanos) {
        world.inOrder = true;
        world.all().forEach(each -> each.counter.linger = nanos);
        world.all().forEach(each -> each.driver.sleepsWhenIdle = true);
        world.until(leader.add(0)::isDone);
        world.run(100 * MILLISECOND);
        leader.counter.batches = 0;
    }

    /**
     * Proposes a thousand commands in one second, round-robin over the members, and returns their
     * latencies.
     */
    private LongSummaryStatistics stream() {
        LongSummaryStatistics latencies = new LongSummaryStatistics();
        long before = leader.counter.sum;
        for (int i = 0; i < 1000; i++) {
            long start = world.now();
            var _ =
                    world.get(1 + i % 3)
                            .add(1)
                            .thenRun(() -> latencies.accept(world.now() - start));
            world.run(MILLISECOND);
        }
        world.until(() -> latencies.getCount() == 1000);
        assertThat(leader.counter.sum).isEqualTo(before + 1000);
        return latencies;
    }

    @Test
    void batchesSteadyStreamWithBoundedLatency() {
        linger(0);
        stream();
        int unbatched = leader.counter.batches;
        linger(LINGER);
        assertThat(stream().getMax()).isLessThanOrEqualTo(2 * ROUND_TRIP);
        assertThat(leader.counter.batches).isLessThan(unbatched);
    }

    @Test
    void loneWriterNeverWaits() {
        linger(LINGER);
        for (VirtualMember at : world.all()) {
            for (int i = 0; i < 3; i++) {
                long startNanos = world.now();
                world.await(at.add(1));
                assertThat(world.now() - startNanos).isLessThanOrEqualTo(ROUND_TRIP);
            }
        }
    }

    @Test
    void callersOfOneBatchShareTheNext() {
        long before = completeBurst(20);
        for (int i = 1; i <= 20; i++) {
            assertThat(lastIndex()).isEqualTo(before);
            var _ = leader.add(1);
            leader.member.driver().doWork();
        }
        assertThat(lastIndex()).isEqualTo(before + 20);
    }

    @Test
    void burstDelayEndsWithoutTheOtherCallers() {
        long before = completeBurst(20);
        var _ = leader.add(1);
        world.run(2 * MILLISECOND);
        assertThat(lastIndex()).isEqualTo(before + 1);
        var _ = leader.add(1);
        leader.member.driver().doWork();
        assertThat(lastIndex()).as("only the first batch waits").isEqualTo(before + 2);
    }

    private long completeBurst(int commands) {
        linger(0);
        Stream.generate(() -> leader.add(1)).limit(commands).toList().forEach(world::await);
        return lastIndex();
    }

    @Test
    void commitReleasesTheNextBatch() {
        long before = startLinger();
        var _ = leader.add(1);
        world.run(MILLISECOND);
        assertThat(lastIndex()).isEqualTo(before);
        world.all().forEach(each -> each.writing = true);
        world.run(ROUND_TRIP);
        assertThat(lastIndex()).isEqualTo(before + 1);
    }

    @Test
    void capsLingerAtOneTick() {
        long before = startLinger(Long.MAX_VALUE);
        var _ = leader.add(1);
        world.run(50 * MILLISECOND);
        assertThat(lastIndex()).isEqualTo(before + 1);
    }

    private long startLinger() {
        return startLinger(LINGER);
    }

    /** Sends a batch that cannot commit until the followers write again. */
    private long startLinger(long nanos) {
        linger(nanos);
        world.all().forEach(each -> each.writing = each.isLeader());
        long before = lastIndex();
        var _ = leader.add(1);
        world.run(MILLISECOND);
        assertThat(lastIndex()).as("an isolated proposal is not delayed").isEqualTo(before + 1);
        return lastIndex();
    }

    private long lastIndex() {
        return leader.member.status().lastLogIndex();
    }

    @Test
    void driverWakesWhenLingerEnds() {
        startLinger();
        var _ = leader.add(1);
        world.run(MILLISECOND);
        assertThat(leader.member.driver().patience(10 * LINGER))
                .isEqualTo(LINGER - 2 * MILLISECOND);
    }

    @Test
    void proposalsDuringLingerDoNotWakeDriverAndAreSentAtItsEnd() {
        long before = startLinger();
        world.run(ROUND_TRIP);
        leader.driver.wakes = 0;
        for (int i = 0; i < 10; i++) {
            var _ = leader.add(1);
        }
        assertThat(leader.driver.wakes).isZero();
        world.run(LINGER - ROUND_TRIP - MILLISECOND);
        assertThat(lastIndex()).isEqualTo(before + 10);
    }

    @Test
    void sendsImmediatelyAfterIdleLinger() {
        long before = startLinger();
        world.run(LINGER);
        var _ = leader.add(1);
        world.run(0);
        assertThat(lastIndex()).isEqualTo(before + 1);
    }

    @Test
    void sendsFullBatchImmediately() {
        long before = startLinger();
        for (int i = 0; i < ProposalBatcher.FULL_BATCH_COMMANDS; i++) {
            assertThat(lastIndex()).isEqualTo(before);
            var _ = leader.add(1);
            world.run(0);
        }
        assertThat(lastIndex()).isEqualTo(before + ProposalBatcher.FULL_BATCH_COMMANDS);
    }

    @Test
    void doesNotHoldLargeForward() {
        long before = startLinger();
        var _ =
                world.follower()
                        .member
                        .propose(Bytes.utf8("0".repeat(ProposalBatcher.FULL_BATCH_BYTES)));
        world.run(3 * MILLISECOND);
        assertThat(lastIndex()).isEqualTo(before + 1);
    }

    @Test
    void heldForwardIsAppliedOnceAfterLeaderChange() {
        long before = startLinger();
        VirtualMember follower = world.follower();
        CompletableFuture<Outcome<Long>> held = follower.add(10);
        world.run(5 * MILLISECOND);
        assertThat(lastIndex()).isEqualTo(before);
        var _ = leader.member.transferLeadership(follower.id);
        world.all().forEach(each -> each.writing = true);
        world.until(held::isDone);
        world.run(500 * MILLISECOND);
        assertThat(follower.isLeader()).isTrue();
        assertThat(held.join()).isInstanceOf(Outcome.Applied.class);
        assertThat(world.all()).allMatch(each -> each.counter.sum == 11);
    }
}
