package io.jangada.node.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Members;
import io.jangada.raft.Message;

import org.junit.jupiter.api.Test;

/** The only voter elects itself without an election timeout, which is 150 ms here. */
class SoleVoterTest {
    private static final long MOMENT = 20 * VirtualCluster.MILLISECOND;

    @Test
    void leadsAtOnceAtEveryStart() {
        VirtualCluster world = new VirtualCluster(1, 1);
        world.run(MOMENT);
        assertThat(world.get(1).isLeader()).isTrue();
        VirtualMember restarted = world.restart(world.get(1));
        world.run(MOMENT);
        assertThat(restarted.isLeader()).isTrue();
    }

    @Test
    void leadsAtOnceAfterClusterHasShrunk() {
        VirtualCluster world = new VirtualCluster(1, 2);
        VirtualMember leader = world.leader();
        world.await(leader.add(1));
        world.await(leader.member.changeMembers(world.members(), Members.of(leader.id)));
        world.restart(leader);
        // It has since won a term alone, although it does not know what is committed.
        VirtualMember restarted = world.restart(world.leader());
        world.run(MOMENT);
        assertThat(restarted.isLeader()).isTrue();
    }

    @Test
    void waitsWhileLeaderThatRemovedItselfMayHoldLease() {
        VirtualCluster world = new VirtualCluster(1, 2);
        VirtualMember leader = world.leader();
        VirtualMember heir = world.follower();
        world.await(leader.add(1));
        world.lost = Message.Answer.class::isInstance;
        var _ = leader.member.changeMembers(world.members(), Members.of(heir.id));
        world.run(MOMENT);
        world.partitioned.add(leader.id);
        VirtualMember restarted = world.restart(heir);
        assertThat(restarted.member.members()).isEqualTo(Members.of(heir.id));
        world.until(restarted::isLeader);
        assertThat(leader.isLeader()).isFalse();
    }
}
