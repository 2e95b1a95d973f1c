package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.internal.member.Member;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.Test;

/** The leader's view of the other members, on virtual time. */
class FollowersTest {
    private static final long MS = VirtualCluster.MILLISECOND;

    private final VirtualCluster world = new VirtualCluster(1, 3);
    private final VirtualMember leader = world.leader();

    private FollowerStatus viewOf(ServerId id) {
        return leader.member.followers().stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void showsTheLagOfASilentFollowerUntilItHasCaughtUp() {
        ServerId silent = world.follower().id;
        world.run(100 * MS);
        long before = leader.member.status().lastLogIndex();
        world.partitioned.add(silent);
        for (int i = 0; i < 5; i++) {
            world.await(leader.add(1));
        }
        world.run(200 * MS);

        assertThat(viewOf(silent))
                .hasToString(
                        "voter "
                                + silent
                                + ": matchIndex "
                                + before
                                + ", lag 5, appliedLag 5, not responding");
        FollowerStatus healthy = viewOf(world.follower().id);
        assertThat(healthy.matchIndex()).isEqualTo(before + 5);
        assertThat(healthy.lag()).isZero();
        assertThat(healthy.isResponsive()).isTrue();
        world.partitioned.clear();
        world.until(() -> viewOf(silent).lag() == 0 && viewOf(silent).isResponsive());
    }

    @Test
    void followsMembership() {
        world.await(leader.add(1));
        ServerId four = world.join(4).id;
        Members three = leader.member.members();
        world.await(leader.member.changeMembers(three, three.withLearner(four)));
        assertThat(viewOf(four).isVoter()).isFalse();
        assertThat(leader.member.followers()).filteredOn(FollowerStatus::isVoter).hasSize(2);

        world.await(leader.member.changeMembers(three.withLearner(four), three));
        assertThat(leader.member.followers()).extracting(FollowerStatus::id).doesNotContain(four);
    }

    @Test
    void isEmptyUnlessTheMemberLeads() {
        assertThat(leader.member.followers()).hasSize(2);
        assertThat(world.follower().member.followers()).isEmpty();
        world.partitioned.add(leader.id);
        world.until(() -> !leader.isLeader());
        assertThat(leader.member.followers()).isEmpty();

        Member<Long> next = world.leader().member;
        assertThat(next.followers()).hasSize(2);
        next.close();
        assertThat(next.followers()).isEmpty();
    }
}
