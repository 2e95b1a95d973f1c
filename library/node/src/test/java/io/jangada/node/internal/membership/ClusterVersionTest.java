package io.jangada.node.internal.membership;

import static io.jangada.node.support.VirtualCluster.MILLISECOND;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.ChangeOutcome;
import io.jangada.node.Frame;
import io.jangada.node.Outcome;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.member.Member;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.NodeCommand;
import io.jangada.node.storage.Payload;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.Refusal;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Raising the cluster version, and the removed ids that version 2 keeps. */
class ClusterVersionTest {
    private static final VersionSupport NEW = VersionSupport.of("0.5.0", 2);
    private static final VersionSupport HELD = VersionSupport.of("0.5.0", 1);
    private static final VersionSupport OLD = new VersionSupport("0.4.0", 1, 1, 1);
    private static final long SECOND = 1000 * MILLISECOND;
    private static final SnapshotPolicy FREQUENT =
            new SnapshotPolicy(1 << 20, 20, 3600 * SECOND, 0, 0, 64 << 20, 50 * MILLISECOND);

    private VirtualCluster cluster = new VirtualCluster(1, 3, FREQUENT);

    private VirtualMember restart(int id, VersionSupport support) {
        cluster.versions.put(new ServerId(id), support);
        return cluster.restart(cluster.get(id));
    }

    private void start(VersionSupport... supports) {
        for (int id = 1; id <= supports.length; id++) {
            restart(id, supports[id - 1]);
        }
    }

    private void awaitRaise() {
        cluster.until(
                () -> cluster.all().stream().allMatch(one -> one.member.clusterVersion() == 2));
    }

    private void assertStaysAtInitialVersion() {
        cluster.run(2 * SECOND);
        assertThat(cluster.all()).allMatch(one -> one.member.clusterVersion() == 1);
    }

    private <T> T await(CompletableFuture<T> future) {
        cluster.until(future::isDone);
        return future.join();
    }

    private ChangeOutcome change(VirtualMember at, Members next) {
        return await(at.member.changeMembers(at.member.members(), next));
    }

    private VirtualMember caughtUpLeader() {
        VirtualMember leader = cluster.leader();
        assertThat(await(leader.add(1))).isInstanceOf(Outcome.Applied.class);
        return leader;
    }

    private void writeSnapshots() {
        long index = cluster.leader().member.status().lastLogIndex();
        for (int i = 0; i < 60; i++) {
            caughtUpLeader();
        }
        cluster.until(() -> cluster.leader().member.status().snapshotIndex() > index);
        cluster.run(SECOND);
    }

    private static int number(VirtualMember member) {
        return (int) member.id.value();
    }

    @Test
    void newClusterIsAtLatestVersionBeforeItsFirstRead() {
        for (int size : new int[] {1, 3}) {
            cluster = new VirtualCluster(size, size);
            for (int id = 1; id <= size; id++) {
                restart(id, NEW);
            }
            Member<Long> member = cluster.get(size).member;
            CompletableFuture<Integer> atRead =
                    member.read(ReadMode.READ_INDEX).thenApply(_ -> member.clusterVersion());
            assertThat(await(atRead)).isEqualTo(2);
            assertThat(member.hasCaughtUp()).isTrue();
            awaitRaise();
            assertThat(cluster.all())
                    .allMatch(one -> one.counter.versions.equals(List.of(2)))
                    .allMatch(one -> one.counter.indexes.isEmpty());
        }
    }

    @Test
    void memberThatNeverAdvertisesHoldsVersionButNotReads() {
        cluster.partitioned.add(new ServerId(3));
        start(NEW, NEW);
        assertThat(await(cluster.leader().member.read(ReadMode.READ_INDEX)))
                .isInstanceOf(ReadOutcome.Ready.class);
        assertStaysAtInitialVersion();
    }

    @Test
    void risesOnlyWhenLastMemberAllowsIt() {
        start(NEW, NEW, OLD);
        assertStaysAtInitialVersion();
        restart(3, HELD);
        assertStaysAtInitialVersion();
        assertThat(cluster.get(1).member.memberVersions().values()).containsExactly(NEW, NEW, HELD);
        restart(3, NEW);
        awaitRaise();
    }

    @Test
    void oldLearnerHoldsVersion() {
        start(NEW, NEW, HELD);
        cluster.versions.put(new ServerId(4), OLD);
        VirtualMember learner = cluster.join(4);
        change(caughtUpLeader(), cluster.members().withLearner(learner.id));
        restart(3, NEW);
        assertStaysAtInitialVersion();
        restart(4, NEW);
        awaitRaise();
    }

    @Test
    void advertisementOfSilentMemberDoesNotCount() {
        start(NEW, NEW, HELD);
        cluster.partitioned.add(new ServerId(1));
        restart(3, NEW);
        assertStaysAtInitialVersion();
        restart(1, OLD);
        cluster.partitioned.clear();
        assertStaysAtInitialVersion();
        assertThat(cluster.all()).allMatch(one -> one.fatal.isEmpty());
    }

    @Test
    void holdDoesNotLowerVersionAndSnapshotKeepsIt() {
        start(NEW, NEW, NEW);
        awaitRaise();
        writeSnapshots();
        cluster.all().forEach(one -> cluster.partitioned.add(one.id));
        start(HELD, HELD, HELD);
        awaitRaise();
        assertThat(cluster.all()).allMatch(one -> one.counter.versions.equals(List.of(2)));
    }

    @Test
    void oldReleaseStopsAtRaiseInItsLog() {
        start(NEW, NEW, NEW);
        awaitRaise();
        caughtUpLeader();
        VirtualMember old = restart(3, OLD);
        cluster.until(() -> !old.fatal.isEmpty());
        assertThat(old.fatal.getFirst())
                .startsWith("applying index")
                .contains(
                        "at cluster version 2, but release 0.4.0 supports only cluster version 1");
        assertThat(old.counter.indexes).isEmpty();
    }

    @Test
    void oldReleaseStopsAtNewerSnapshot() {
        start(NEW, NEW, NEW);
        awaitRaise();
        writeSnapshots();
        VirtualMember old = restart(3, OLD);
        cluster.until(() -> !old.fatal.isEmpty());
        assertThat(old.fatal.getFirst())
                .startsWith("loading the snapshot")
                .contains(
                        "at cluster version 2, but release 0.4.0 supports only cluster version 1");
    }

    @Test
    void leaderDropsForwardedRaise() {
        start(NEW, NEW, HELD);
        VirtualMember leader = caughtUpLeader();
        Payload raise = EntryCodec.encode(new NodeCommand.RaiseVersion(2, cluster.members().all()));
        Message forward =
                new Message.Forward(leader.member.status().currentTerm(), Sizes.of(raise.size()));
        leader.member
                .receiver()
                .receive(cluster.follower().id, List.of(new Frame(1, forward, List.of(raise))));
        assertStaysAtInitialVersion();
    }

    @Test
    void removedIdIsKeptInSnapshotsAndCannotBeAddedAgain() {
        start(NEW, NEW, NEW);
        awaitRaise();
        ServerId removed = cluster.follower().id;
        Members two = cluster.members().without(removed);
        assertThat(change(caughtUpLeader(), two)).isEqualTo(new ChangeOutcome.Changed());
        cluster.partitioned.add(removed);
        writeSnapshots();
        start(NEW, NEW, NEW);
        caughtUpLeader();
        for (VirtualMember one : List.of(cluster.leader(), cluster.follower())) {
            assertThat(one.member.isRemoved(removed)).isTrue();
            assertThat(change(one, two.withLearner(removed)))
                    .isEqualTo(new ChangeOutcome.Refused(Refusal.BAD_CONFIGURATION));
        }
        assertThat(change(cluster.leader(), two.withLearner(new ServerId(4))))
                .isEqualTo(new ChangeOutcome.Changed());
    }

    @Test
    void restartedMemberKnowsLastRemovalWithoutLeader() {
        start(NEW, NEW, NEW);
        awaitRaise();
        ServerId removed = cluster.follower().id;
        VirtualMember leader = caughtUpLeader();
        change(leader, cluster.members().without(removed));
        cluster.run(SECOND);
        cluster.partitioned.add(leader.id);
        VirtualMember alone = restart(number(leader), NEW);
        cluster.run(SECOND);
        assertThat(alone.member.isRemoved(removed)).isTrue();
    }

    /** The member applies nothing, so it takes no snapshot. */
    @Test
    void restartedMemberKnowsRemovalInItsLogWithoutLeader() {
        start(NEW, NEW, NEW);
        awaitRaise();
        ServerId removed = cluster.follower().id;
        Members two = cluster.members().without(removed);
        VirtualMember leader = caughtUpLeader();
        leader.applying = false;
        change(leader, two);
        change(leader, two.withLearner(new ServerId(4)));
        cluster.partitioned.add(leader.id);
        assertThat(restart(number(leader), NEW).member.receiver().isRemoved(removed)).isTrue();
    }

    @Test
    void restartedLeaderAddsNoMemberBeforeItHasAppliedItsLog() {
        cluster = new VirtualCluster(1, 1);
        start(NEW);
        awaitRaise();
        VirtualMember leader = restart(1, NEW);
        leader.applying = false;
        cluster.run(SECOND);
        assertThat(change(leader, cluster.members().withLearner(new ServerId(2))))
                .isEqualTo(new ChangeOutcome.Refused(Refusal.CHANGE_UNDER_WAY));
    }

    @Test
    void rejectsInvalidSupport() {
        assertThatThrownBy(() -> VersionSupport.of("0.5.0", 5))
                .hasMessage("the allowed cluster version must be from 1 to 4, was 5");
        assertThatThrownBy(() -> VersionSupport.of("two\nlines", 1))
                .hasMessageStartingWith("a release name must be");
    }
}
