package io.jangada.node.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.Objects.requireNonNull;

import io.jangada.node.ClusterVersion;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.ImageOutcome;
import io.jangada.node.OpenSessionOutcome;
import io.jangada.node.QueryOutcome;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.node.SaveSnapshotOutcome;
import io.jangada.node.SessionOutcome;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.internal.apply.SnapshotTrigger;
import io.jangada.node.session.RequestId;
import io.jangada.node.session.RequestTracker;
import io.jangada.node.session.ResultCodec;
import io.jangada.node.session.SessionError;
import io.jangada.node.support.Counter;
import io.jangada.node.support.DurableClusterTestBase;
import io.jangada.node.support.DurableCounter;
import io.jangada.node.support.HeapDisk;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Checkpoints of a durable state machine, and what a start makes of its position. */
class DurableRestartTest extends DurableClusterTestBase {
    private static final Bytes FIVE = Bytes.utf8("5");

    @Test
    void compactsTheLogWithoutTakingASnapshot() {
        add(100);
        world.run(100 * MS);

        for (VirtualMember one : world.all()) {
            assertThat(one.member.status().firstLogIndex()).isGreaterThanOrEqualTo(100);
            assertThat(one.counter.snapshots).isZero();
            assertThat(files(one, "snapshot-")).isEmpty();
            assertThat(files(one, "checkpoint-")).isNotEmpty();
        }
    }

    @Test
    void takesACheckpointAfter32MiBAtMost() {
        SnapshotTrigger trigger = new SnapshotTrigger(SnapshotPolicy.DEFAULT);
        DurableCounter machine = new DurableCounter(new Counter(), new DurableCounter.Storage());

        assertThat(trigger.recordEntry(31 << 20, machine)).isFalse();
        assertThat(trigger.recordEntry(1 << 20, machine)).isTrue();
    }

    @Test
    void keepsTheLogUntilTheMachineHasFlushed() {
        VirtualMember follower = world.follower();
        follower.storage.flushStalled = true;
        add(100);
        world.run(100 * MS);
        assertThat(follower.member.status().snapshotIndex()).isZero();

        follower.storage.flushStalled = false;
        world.until(() -> follower.member.status().firstLogIndex() >= 100);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void appliesOnlyWhatTheMachineLacks(boolean powerFails) {
        add(50);
        VirtualMember follower = world.follower();
        awaitSum(follower, 50);
        if (powerFails) {
            follower.storage.losePower();
        }
        long stored = follower.storage.written.sum();
        assertThat(stored).isEqualTo(powerFails ? 38 : 50);

        VirtualMember again = world.restart(follower);
        awaitSum(again, 50);
        assertThat(again.counter.indexes).hasSize((int) (50 - stored));
        assertThat(again.machine.restoredVersion).isZero();
        add(30);
        awaitSum(again, 80);
    }

    @Test
    void neitherPublishesNorCapturesDuringTheReplay() {
        add(30);
        VirtualMember follower = world.follower();
        awaitSum(follower, 30);
        world.partitioned.add(follower.id);
        VirtualMember again = world.restart(follower);
        CompletableFuture<QueryOutcome<Long>> query = again.member.query(() -> again.counter.sum);

        assertThat(world.await(again.member.snapshot()))
                .isEqualTo(new ImageOutcome.Refused(Reason.BEHIND));
        assertThat(query).isNotDone();
        world.partitioned.clear();
        assertThat(world.await(query)).isEqualTo(new QueryOutcome.Answered<>(32, 30L));
    }

    @Test
    void saveSnapshotFlushesAndCompacts() {
        add(5);
        VirtualMember leader = world.leader();

        assertThat(world.await(leader.member.saveSnapshot()))
                .isEqualTo(new SaveSnapshotOutcome.Saved(7));
        assertThat(leader.storage.flushed.sum()).isEqualTo(5);
        assertThat(leader.member.status().firstLogIndex()).isEqualTo(8);
        assertThat(leader.counter.snapshots).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void replacesTheSnapshotFileOnceTheMachineIsDurable(int entriesAfterSnapshot) {
        world.durable = false;
        VirtualMember one = world.restart(world.get(1));
        add(5);
        awaitSum(one, 5);
        world.await(one.member.saveSnapshot());
        add(entriesAfterSnapshot);
        assertThat(files(one, "snapshot-")).hasSize(1);

        world.durable = true;
        VirtualMember durable = world.restart(one);
        world.until(() -> files(durable, "snapshot-").isEmpty());
        durable.storage.losePower();
        VirtualMember again = world.restart(durable);
        awaitSum(again, 5 + entriesAfterSnapshot);
        assertThat(again.machine.restoredVersion).isZero();
    }

    @Test
    void skipsAFullSnapshotThatTheMachineHasPassed() {
        world.durable = false;
        VirtualMember one = world.restart(world.get(1));
        add(20);
        world.await(one.member.saveSnapshot());
        add(5);
        awaitSum(one, 25);
        one.storage.flushStalled = true;
        world.durable = true;
        VirtualMember durable = world.restart(one);
        awaitSum(durable, 25);
        world.run(10 * MS);
        assertThat(files(durable, "snapshot-")).hasSize(1);

        VirtualMember again = world.restart(durable);
        awaitSum(again, 25);
        assertThat(again.machine.restoredVersion).isZero();
        assertThat(again.counter.indexes).isEmpty();
    }

    private VirtualMember soleMemberWithSessions() {
        world = VirtualCluster.durable(1, 1, OFTEN);
        world.codec = ResultCodec.ofLong();
        return world.restart(world.get(1));
    }

    private RequestId runRequest(VirtualMember one) {
        world.leader();
        OpenSessionOutcome opened = world.await(one.member.openSession(Duration.ofHours(1)));
        RequestId request =
                requireNonNull(
                        new RequestTracker(((OpenSessionOutcome.Opened) opened).id()).tryBegin());
        assertThat(world.await(one.member.propose(request, FIVE)))
                .isInstanceOf(SessionOutcome.Applied.class);
        return request;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void doesNotRunASessionRequestAgainAfterARestart(boolean savesResults) {
        VirtualMember one = soleMemberWithSessions();
        one.storage.savesResults = savesResults;
        RequestId request = runRequest(one);
        long index = request.session().index() + 1;

        VirtualMember again = world.restart(one);
        awaitSum(again, 5);
        assertThat(world.await(again.member.propose(request, FIVE)))
                .isEqualTo(
                        savesResults
                                ? new SessionOutcome.Applied<>(index, 5L, true)
                                : new SessionOutcome.ResponseUnavailable<Long>(index, Bytes.EMPTY));
        assertThat(again.counter.indexes).isEmpty();
        assertThat(again.counter.versions).containsExactly(ClusterVersion.LATEST);
        add(200); // Until the log drops its first segment.
        assertThat(again.storage.written.results()).isEmpty();
    }

    @Test
    void rebuildsALostMachineFromTheLogWhileThatIsComplete() {
        world = VirtualCluster.durable(1, 1, SnapshotPolicy.DEFAULT);
        add(5);
        world.await(world.get(1).member.saveSnapshot());
        world.get(1).storage.wipe();

        VirtualMember again = world.restart(world.get(1));
        awaitSum(again, 5);
        assertThat(files(again, "checkpoint-")).isEmpty();
    }

    @Test
    void soleMemberRefusesToStartUntilItsMachineIsBack() {
        world = VirtualCluster.durable(1, 1, OFTEN);
        add(200);
        VirtualMember one = world.get(1);
        DurableCounter.State before = one.storage.written;
        one.storage.wipe();

        assertThatThrownBy(() -> world.restart(one))
                .hasMessageContaining(
                        "the state machine has stored the entries up to index 0, but checkpoint-")
                .hasMessageContaining("put the state machine's data back");
        one.storage.written = before;
        awaitSum(world.start(one.id, one.disk, one.storage), 200);
    }

    @Test
    void refusesANewDirectoryForAMachineWithData() {
        add(5);
        VirtualMember follower = world.follower();

        assertThatThrownBy(() -> world.start(follower.id, new HeapDisk(), follower.storage))
                .hasMessageContaining("but this directory is new");
    }

    @Test
    void followerWhoseMachineIsAheadOfItsLogGetsTheSameEntriesAgain() {
        VirtualMember follower = world.follower();
        awaitSum(follower, 0);
        follower.writing = false;
        add(5);
        world.until(() -> follower.counter.sum == 5);

        VirtualMember again = world.restart(follower);
        assertThat(again.member.status().lastLogIndex()).isEqualTo(2);
        add(1);
        awaitSum(again, 6);
        assertThat(again.counter.indexes).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void forcedClusterContinuesAfterTheMachine(int unwrittenEntries) {
        add(3);
        VirtualMember survivor = world.follower();
        awaitSum(survivor, 3);
        survivor.writing = false;
        add(unwrittenEntries);
        world.until(() -> survivor.counter.sum == 3 + unwrittenEntries);
        world.all().stream()
                .filter(one -> one != survivor)
                .forEach(one -> world.partitioned.add(one.id));

        world.forcing = true;
        VirtualMember forced = world.restart(survivor);
        world.forcing = false;
        add(2);
        awaitSum(forced, 5 + unwrittenEntries);

        // The old log does not lead to this state, so a new member must get a snapshot.
        VirtualMember again = world.restart(forced);
        awaitSum(again, 5 + unwrittenEntries);
        VirtualMember added = world.join(4);
        Members alone = again.member.members();
        var _ = again.member.changeMembers(alone, alone.withLearner(added.id));
        world.until(() -> added.counter.sum == 5 + unwrittenEntries);
        assertThat(added.machine.restoredVersion).isPositive();
    }

    @Test
    void soleMemberWhoseLogLostItsEndKeepsTheMachineAndEndsItsSessions() {
        VirtualMember one = soleMemberWithSessions();
        RequestId request = runRequest(one);
        world.await(one.member.saveSnapshot());
        Position last = one.storage.written.position();
        one.storage.written =
                new DurableCounter.State(
                        new Position(last.index() + 3, last.term()), 8, new TreeMap<>());

        VirtualMember again = world.restart(one);
        add(1);
        awaitSum(again, 9);
        assertThat(again.member.clusterVersion()).isEqualTo(ClusterVersion.LATEST);
        assertThat(world.await(again.member.propose(request, FIVE)))
                .isEqualTo(new SessionOutcome.Rejected<>(SessionError.EXPIRED));
    }

    @ParameterizedTest
    @CsvSource({"1, 4", "1, 900", "3, 4", "3, 900"})
    void stopsOnTheMachineOfAnotherCluster(int members, long index) {
        world = VirtualCluster.durable(1, members, OFTEN);
        add(5);
        VirtualMember one = world.get(1);
        awaitSum(one, 5);
        Position foreign = new Position(index, 9);
        one.storage.written = new DurableCounter.State(foreign, 77, new TreeMap<>());

        VirtualMember again = world.restart(one);
        world.until(() ->
                !(world.await(again.member.read(ReadMode.READ_INDEX)) instanceof ReadOutcome.Ready)
                        && !again.fatal.isEmpty());
        assertThat(again.fatal.getFirst())
                .contains("stored the entries up to index " + foreign.index() + " of term 9, but");
        assertThat(again.member.hasCaughtUp()).isFalse();
        assertThat(again.storage.written.position()).isEqualTo(foreign);
    }
}
