package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** Leadership and membership events, on virtual time. */
class NodeListenerTest {
    private static final long MS = VirtualCluster.MILLISECOND;
    private static final String NO_LEADER = "no leader";
    private static final String THREE = "members [1, 2, 3]";

    private final VirtualCluster world = new VirtualCluster(1, 3);

    private static class Recorder implements NodeListener {
        final List<String> events = new ArrayList<>();

        void record(String event) {
            events.add(event);
        }

        @Override
        public void leading(long term) {
            record("leading " + term);
        }

        @Override
        public void following(ServerId leader, long term) {
            record("following " + leader + " in " + term);
        }

        @Override
        public void noLeader() {
            record(NO_LEADER);
        }

        @Override
        public void membershipChanged(Members members) {
            record("members " + members.all());
        }
    }

    private static List<String> listen(VirtualMember to) {
        Recorder recorder = new Recorder();
        to.member.addListener(recorder);
        return recorder.events;
    }

    private static String leading(VirtualMember leader) {
        return "leading " + leader.member.status().currentTerm();
    }

    private static String following(VirtualMember leader) {
        return "following " + leader.id + " in " + leader.member.status().currentTerm();
    }

    @Test
    void reportsEachStateOfAFailoverOnce() {
        List<List<String>> all = world.all().stream().map(NodeListenerTest::listen).toList();
        VirtualMember first = world.leader();
        world.run(500 * MS);
        String led = leading(first);
        world.partitioned.add(first.id);
        VirtualMember second = world.leader();
        world.run(1_000 * MS);
        world.partitioned.clear();
        world.run(1_000 * MS);

        assertThat(all.get((int) first.id.value() - 1))
                .containsExactly(THREE, NO_LEADER, led, NO_LEADER, following(second));
        assertThat(all.get((int) second.id.value() - 1))
                .containsExactly(
                        THREE,
                        NO_LEADER,
                        "following " + first.id + " in 1",
                        NO_LEADER,
                        leading(second));
    }

    @Test
    void lateListenerFirstGetsTheCurrentStateWithoutWaitingForATick() {
        VirtualMember leader = world.leader();
        world.run(500 * MS);
        List<String> atLeader = listen(leader);
        List<String> atFollower = listen(world.follower());
        world.run(0);

        assertThat(atLeader).containsExactly(THREE, leading(leader));
        assertThat(atFollower).containsExactly(THREE, following(leader));
    }

    /** Makes a follower the leader while it has a committed command that it cannot apply. */
    private VirtualMember electWithUnappliedCommand() {
        VirtualMember next = world.follower();
        VirtualMember old = world.leader();
        next.applying = false;
        // Such a member wins only if no other has the whole log.
        world.all().stream()
                .filter(one -> one != old && one != next)
                .forEach(one -> world.partitioned.add(one.id));
        world.await(old.add(7));
        world.partitioned.clear();
        world.partitioned.add(old.id);
        world.loseTransfers = true;
        world.until(next::isLeader);
        world.run(100 * MS);
        assertThat(next.isLeader()).isTrue();
        return next;
    }

    @Test
    void reportsLeadingOnlyAfterEarlierEntriesAreApplied() {
        VirtualMember next = electWithUnappliedCommand();
        List<Long> sums = new ArrayList<>();
        next.member.addListener(
                new NodeListener() {
                    @Override
                    public void leading(long term) {
                        sums.add(next.counter.sum);
                    }
                });
        world.run(100 * MS);
        assertThat(sums).isEmpty();

        next.applying = true;
        world.run(10 * MS);
        assertThat(sums).containsExactly(7L);
    }

    @Test
    void neverReportsLeadingForATermThatEndedBeforeItsEntriesWereApplied() {
        VirtualMember next = electWithUnappliedCommand();
        List<String> events = listen(next);
        world.partitioned.add(next.id);
        world.until(() -> !next.isLeader());
        next.applying = true;
        world.run(100 * MS);

        assertThat(next.counter.sum).isEqualTo(7);
        assertThat(events).containsExactly(THREE, NO_LEADER);
    }

    @Test
    void reportsAConfigurationOnlyWhenItIsCommitted() {
        VirtualMember leader = world.leader();
        world.run(100 * MS);
        List<String> events = listen(leader);
        List<String> atJoiner = listen(world.join(4));
        Members four = world.members().withLearner(new ServerId(4));
        world.all().forEach(each -> each.writing = false);
        var _ = leader.member.changeMembers(world.members(), four);
        world.run(30 * MS);
        assertThat(leader.member.members()).isEqualTo(four);
        assertThat(events).containsExactly(THREE, leading(leader));

        world.all().forEach(each -> each.writing = true);
        world.run(200 * MS);
        assertThat(events).containsExactly(THREE, leading(leader), "members [1, 2, 3, 4]");
        assertThat(atJoiner).containsExactly(NO_LEADER, following(leader), "members [1, 2, 3, 4]");
    }

    @Test
    void throwingListenerStopsNeitherTheMemberNorOtherListeners() {
        VirtualMember leader = world.leader();
        world.run(100 * MS);
        Recorder throwing =
                new Recorder() {
                    @Override
                    void record(String event) {
                        super.record(event);
                        throw new AssertionError("on purpose");
                    }
                };
        leader.member.addListener(throwing);
        List<String> events = listen(leader);

        assertThat(world.await(leader.add(1))).isInstanceOf(Outcome.Applied.class);
        assertThat(events).containsExactly(THREE, leading(leader)).isEqualTo(throwing.events);
    }

    @Test
    void leadershipEndsWhenTheMemberFails() {
        VirtualMember leader = world.leader();
        world.run(100 * MS);
        List<String> events = listen(leader);
        leader.counter.poison = 13;
        world.await(leader.add(13));
        world.until(leader.member::isStopped);
        leader.member.close();

        assertThat(events).containsExactly(THREE, leading(leader), NO_LEADER);
        assertThat(listen(leader)).containsExactly(THREE, NO_LEADER);
    }

    @Test
    void listenerThatClosesTheMemberGetsItsLastEventAfterItReturns() {
        VirtualMember leader = world.leader();
        world.run(100 * MS);
        Recorder closing =
                new Recorder() {
                    @Override
                    public void leading(long term) {
                        leader.member.close();
                        super.leading(term);
                    }
                };
        leader.member.addListener(closing);
        leader.member.driver().doWork();

        assertThat(closing.events).containsExactly(THREE, leading(leader), NO_LEADER);
    }

    @Test
    void addsAListenerOnceAndRemovesIt() {
        VirtualMember leader = world.leader();
        world.run(100 * MS);
        Recorder recorder = new Recorder();
        leader.member.addListener(recorder);
        leader.member.addListener(recorder);
        world.run(10 * MS);
        leader.member.removeListener(recorder);
        leader.member.close();

        assertThat(recorder.events).containsExactly(THREE, leading(leader));
    }

    @Test
    void limitsTheNumberOfListeners() {
        for (int i = 0; i < 64; i++) {
            listen(world.get(1));
        }
        assertThatThrownBy(() -> listen(world.get(1))).hasMessageContaining("at most 64 listeners");
    }
}
