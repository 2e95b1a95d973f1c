package io.jangada.node.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Outcome;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A follower that needs more than an election timeout for a burst of large commands. */
class FollowerBurstTest {
    private static final long ELECTION = 150 * VirtualCluster.MILLISECOND;
    private static final Bytes LARGE = Bytes.utf8("0".repeat(60_000) + "1");

    private final VirtualCluster world = new VirtualCluster(1, 3);
    private final VirtualMember follower = world.follower();
    private final List<CompletableFuture<Outcome<Long>>> results = new ArrayList<>();

    @BeforeEach
    void pauseFollower() {
        world.inOrder = true;
        world.await(follower.add(1));
        follower.applying = false;
    }

    private void burstThrough(VirtualMember member) {
        for (int i = 0; i < 12; i++) {
            results.add(member.member.propose(LARGE));
        }
    }

    private void assertServesAfterTwoTimeouts() {
        world.run(2 * ELECTION);
        results.add(follower.member.propose(LARGE));
        CompletableFuture<ReadOutcome> read = follower.member.read(ReadMode.READ_INDEX);
        follower.applying = true;

        assertThat(world.await(read)).isNotInstanceOf(ReadOutcome.Refused.class);
        assertThat(results).allMatch(one -> world.await(one) instanceof Outcome.Applied<Long>);
    }

    @Test
    void servesDuringBurstThroughLeader() {
        burstThrough(world.leader());
        assertServesAfterTwoTimeouts();
    }

    @Test
    void servesBeforeItsOwnBurstComesBackFromLeader() {
        world.lostForwards = 2;
        results.add(world.leader().add(1));
        burstThrough(follower);
        assertServesAfterTwoTimeouts();
    }

    @Test
    void rejectsRequestsWhenStuckInBurst() {
        burstThrough(follower);
        world.run(4 * ELECTION);

        assertThat(follower.add(1)).isCompletedWithValue(new Outcome.Refused<>(Reason.BEHIND));
    }
}
