package io.jangada.node.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Frame;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Message;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lease reads. The heartbeat interval is 30 ms and the election timeout 150 ms, so a lease lasts
 * 135 ms.
 */
class LeaseReadTest {
    private static final long MS = VirtualCluster.MILLISECOND;

    private final VirtualCluster world = new VirtualCluster(1, 3);

    private VirtualMember leaderWithLease() {
        VirtualMember leader = world.leader();
        CompletableFuture<?> written = leader.add(1);
        world.until(written::isDone);
        CompletableFuture<ReadOutcome> first = leader.member.read(ReadMode.LEASE);
        world.until(first::isDone);
        return leader;
    }

    private static boolean isReady(CompletableFuture<ReadOutcome> read) {
        return read.isDone() && read.join() instanceof ReadOutcome.Ready;
    }

    private CompletableFuture<ReadOutcome> read(VirtualMember at, ReadMode mode) {
        CompletableFuture<ReadOutcome> read = at.member.read(mode);
        world.run(0);
        return read;
    }

    @Test
    void leaderServesReadsLocallyUntilLeaseExpires() {
        VirtualMember leader = leaderWithLease();
        world.partitioned.add(leader.id);

        assertThat(isReady(read(leader, ReadMode.READ_INDEX))).isFalse();
        assertThat(isReady(read(leader, ReadMode.LEASE))).isTrue();
        world.run(130 * MS);
        assertThat(isReady(read(leader, ReadMode.LEASE))).isTrue();
        world.run(5 * MS);
        assertThat(isReady(read(leader, ReadMode.LEASE))).isFalse();
    }

    @Test
    void leaseExpiresBeforeNewLeaderCommits() {
        for (long seed = 1; seed <= 30; seed++) {
            VirtualCluster other = new VirtualCluster(seed, 3);
            VirtualMember leader = other.leader();
            CompletableFuture<?> written = leader.add(1);
            other.until(written::isDone);
            other.run((seed % 10) * 10 * MS);
            CompletableFuture<?> first = leader.member.read(ReadMode.LEASE);
            other.until(first::isDone);
            other.partitioned.add(leader.id);
            VirtualMember next = other.follower();
            CompletableFuture<?> elsewhere = next.add(1);
            while (!elsewhere.isDone()) {
                other.run(MS);
            }
            CompletableFuture<ReadOutcome> stale = leader.member.read(ReadMode.LEASE);
            other.run(0);
            assertThat(isReady(stale)).isFalse();
        }
    }

    @Test
    void fallsBackToReadIndexIfVoterHasShorterTimeout() {
        VirtualMember leader = leaderWithLease();
        VirtualMember other = world.follower();
        for (long millis : new long[] {149, 0}) {
            world.electionTimeouts.put(other.id, millis);
            CompletableFuture<ReadOutcome> read = read(leader, ReadMode.LEASE);
            assertThat(read).isNotDone();
            world.until(read::isDone);
            assertThat(isReady(read)).isTrue();
        }
        world.electionTimeouts.put(other.id, 150L);
        assertThat(isReady(read(leader, ReadMode.LEASE))).isTrue();
    }

    @Test
    void renewsLeaseWhileItIsUsed() {
        VirtualMember leader = leaderWithLease();
        for (int i = 0; i < 20; i++) {
            world.run(50 * MS);
            assertThat(isReady(read(leader, ReadMode.LEASE))).isTrue();
        }
    }

    @Test
    void followerGetsReadIndexFromLeader() {
        VirtualMember leader = leaderWithLease();
        VirtualMember follower = world.follower();
        CompletableFuture<ReadOutcome> read = follower.member.read(ReadMode.LEASE);
        world.until(read::isDone);
        assertThat(isReady(read)).isTrue();
        assertThat(follower.counter.sum).isEqualTo(leader.counter.sum);
    }

    /** The driver pauses just after it has read its clock. */
    @Test
    void readAfterLeaseExpiryIsNotServedWithStaleClockReading() {
        VirtualMember leader = leaderWithLease();
        List<CompletableFuture<ReadOutcome>> late = new ArrayList<>();
        world.afterClock.put(
                leader.id,
                () -> {
                    world.partitioned.add(leader.id);
                    world.freeze(136 * MS);
                    late.add(leader.member.read(ReadMode.LEASE));
                });
        world.run(31 * MS);
        assertThat(world.afterClock).isEmpty();
        assertThat(isReady(late.getFirst())).isFalse();
    }

    /** A follower that paused must date a heartbeat when it processes it, and not earlier. */
    @Test
    void followerWithholdsVoteForFullTimeoutAfterPause() {
        VirtualMember leader = leaderWithLease();
        VirtualMember follower = world.follower();
        world.partitioned.add(leader.id);
        world.run(20 * MS);
        long term = leader.member.status().currentTerm();
        long match = leader.member.status().commitIndex();
        Frame heartbeat = new Frame(1, new Message.Heartbeat(term, match, match, 9), List.of());
        world.afterClock.put(
                follower.id,
                () -> {
                    world.freeze(200 * MS);
                    follower.member.receiver().receive(leader.id, List.of(heartbeat));
                });
        for (int i = 0; i < 3; i++) {
            follower.doWork();
        }
        assertThat(world.afterClock).isEmpty();

        Message.RequestVote request = new Message.RequestVote(term + 1, 100, term, false);
        VirtualMember other =
                world.all().stream()
                        .filter(one -> one != leader && one != follower)
                        .findFirst()
                        .orElseThrow();
        follower.member.receiver().receive(other.id, List.of(new Frame(1, request, List.of())));
        for (int i = 0; i < 3; i++) {
            follower.doWork();
        }
        assertThat(follower.member.status().currentTerm()).isEqualTo(term);
    }
}
