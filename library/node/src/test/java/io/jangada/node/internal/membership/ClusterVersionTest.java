package io.jangada.node.internal.membership;

import static io.jangada.node.support.VirtualCluster.MILLISECOND;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.ChangeOutcome;
import io.jangada.node.ClusterVersion;
import io.jangada.node.Frame;
import io.jangada.node.Outcome;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.member.Member;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.NodeCommand;
import io.jangada.node.runtime.Agent;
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
import java.util.concurrent.atomic.AtomicInteger;

/** Raising the cluster version, and the removed ids. */
class ClusterVersionTest {
    private static final int LATEST = ClusterVersion.LATEST;
    private static final VersionSupport NEW = VersionSupport.of("0.9.0", LATEST);
    private static final VersionSupport HELD = VersionSupport.of("0.9.0", 4);
    private static final VersionSupport OLD = new VersionSupport("0.8.0", 1, 4, 4);

    /** A plain node of release 0.8.0. */
    private static final VersionSupport PLAIN = new VersionSupport("0.8.0", 1, 4, 1);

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
        cluster.until(() ->
                cluster.all().stream().allMatch(one -> one.member.clusterVersion() == LATEST));
    }

    private void assertStaysAtFour() {
        cluster.run(2 * SECOND);
        assertThat(cluster.all()).allMatch(one -> one.member.clusterVersion() == 4);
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
            assertThat(await(atRead)).isEqualTo(LATEST);
            assertThat(member.hasCaughtUp()).isTrue();
            awaitRaise();
            assertThat(cluster.all())
                    .allMatch(one -> one.counter.versions.equals(List.of(LATEST)))
                    .allMatch(one -> one.counter.indexes.isEmpty());
        }
    }

    @Test
    void newClusterServesAtLatestVersionWithoutAnAbsentFounder() {
        cluster.partitioned.add(new ServerId(3));
        start(NEW, NEW);
        VirtualMember first = cluster.get(1);
        assertThat(await(first.add(1))).isInstanceOf(Outcome.Applied.class);
        assertThat(first.counter.versions).containsExactly(LATEST);
    }

    @Test
    void memberThatIsDownHoldsVersionButNotReads() {
        start(NEW, NEW, HELD);
        caughtUpLeader();
        cluster.partitioned.add(new ServerId(3));
        start(NEW, NEW, NEW);
        assertThat(await(cluster.leader().member.read(ReadMode.READ_INDEX)))
                .isInstanceOf(ReadOutcome.Ready.class);
        assertThat(cluster.leader().member.clusterVersion()).isEqualTo(4);
    }

    @Test
    void raisesOldDataBeforeItServesAndWithoutAMemberThatIsDown() {
        start(PLAIN, PLAIN, PLAIN);
        writeSnapshots();
        assertThat(cluster.all()).allMatch(one -> one.member.clusterVersion() == 1);
        cluster.partitioned.add(new ServerId(3));
        start(NEW, NEW);
        Member<Long> member = cluster.get(1).member;
        var atRead = member.read(ReadMode.READ_INDEX).thenApply(_ -> member.clusterVersion());
        var sum = cluster.get(1).add(1);
        var atProposal = sum.thenApply(_ -> member.clusterVersion());
        assertThat(await(atRead)).isEqualTo(4);
        assertThat(await(atProposal)).isEqualTo(4);
        assertThat(((Outcome.Applied<Long>) sum.join()).result()).isEqualTo(61);

        cluster.partitioned.clear();
        restart(3, NEW);
        awaitRaise();
    }

    @Test
    void upgradedFollowerOfAnOldClusterServesOnceItHasLed() {
        start(PLAIN, PLAIN, PLAIN);
        VirtualMember old = caughtUpLeader();
        VirtualMember upgraded = restart(number(cluster.follower()), NEW);
        assertThat(await(upgraded.add(1))).isEqualTo(new Outcome.Refused<>(Reason.NO_LEADER));
        assertThat(await(upgraded.member.read(ReadMode.READ_INDEX)))
                .isEqualTo(new ReadOutcome.Refused(Reason.TIMED_OUT));
        assertThat(upgraded.member.readiness().reason()).contains("at version 1", "leadership");

        await(old.member.transferLeadership(upgraded.id));
        assertThat(await(upgraded.add(1))).isInstanceOf(Outcome.Applied.class);
        assertStaysAtFour();
    }

    @Test
    void risesOnlyWhenLastMemberAllowsIt() {
        start(NEW, NEW, OLD);
        assertStaysAtFour();
        restart(3, HELD);
        assertStaysAtFour();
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
        assertStaysAtFour();
        restart(4, NEW);
        awaitRaise();
    }

    @Test
    void advertisementOfSilentMemberDoesNotCount() {
        start(NEW, NEW, HELD);
        caughtUpLeader();
        cluster.partitioned.add(new ServerId(1));
        restart(3, NEW);
        assertStaysAtFour();
        restart(1, OLD);
        cluster.partitioned.clear();
        assertStaysAtFour();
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
        assertThat(cluster.all()).allMatch(one -> one.counter.versions.equals(List.of(LATEST)));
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
                .contains("version 5, but release 0.8.0 supports cluster versions 1 to 4");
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
                .contains("version 5, but release 0.8.0 supports cluster versions 1 to 4");
    }

    @Test
    void leaderDropsForwardedRaise() {
        start(NEW, NEW, HELD);
        VirtualMember leader = caughtUpLeader();
        Payload raise =
                EntryCodec.encode(new NodeCommand.RaiseVersion(LATEST, cluster.members().all()));
        Message forward =
                new Message.Forward(leader.member.status().currentTerm(), Sizes.of(raise.size()));
        leader.member
                .receiver()
                .receive(cluster.follower().id, List.of(new Frame(1, forward, List.of(raise))));
        assertStaysAtFour();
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
        Agent hintWriter = leader.member.catchUpWorker(() -> {});
        cluster.until(() -> !hintWriter.doWork() && leader.member.hasCaughtUp());
        change(leader, cluster.members().without(removed));
        cluster.run(SECOND);
        AtomicInteger fsyncs = new AtomicInteger();
        leader.disk.onFsync = fsyncs::incrementAndGet;
        hintWriter.doWork();
        hintWriter.doWork();
        assertThat(fsyncs).hasValue(1);
        assertThat(leader.member.status().snapshotIndex()).isZero();
        cluster.partitioned.add(leader.id);
        VirtualMember alone = restart(number(leader), NEW);
        cluster.run(SECOND);
        assertThat(alone.member.isRemoved(removed)).isTrue();
    }

    /** The member applies nothing, and writes no commit hint. */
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
        assertThatThrownBy(() -> VersionSupport.of("0.9.0", 6))
                .hasMessage("the allowed cluster version must be at most 5, was 6");
        assertThatThrownBy(() -> VersionSupport.of("0.9.0", 3))
                .hasMessageContainingAll("held below 4, was 3", "remove the hold under");
        assertThatThrownBy(() -> VersionSupport.of("two\nlines", 4))
                .hasMessageStartingWith("a release name must be");
    }
}
