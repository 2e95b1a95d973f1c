package io.jangada.node.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Reason;
import io.jangada.node.SaveSnapshotOutcome;
import io.jangada.node.support.DurableClusterTestBase;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** A state machine that throws in a snapshot loses that snapshot and nothing else. */
class SnapshotFailureTest extends DurableClusterTestBase {
    private static final long ELECTION_TIMEOUT = 150 * MS;

    SnapshotFailureTest() {
        world = new VirtualCluster(1, 3, OFTEN);
    }

    /** Makes a step fail {@code count} times, and returns the times at which it does. */
    private List<Long> fail(VirtualMember one, String step, int count) {
        List<Long> times = new ArrayList<>();
        one.counter.onSnapshotStep =
                current -> {
                    if (current.equals(step) && times.size() < count) {
                        times.add(world.now());
                        throw new IllegalStateException("cannot " + step);
                    }
                };
        return times;
    }

    @ParameterizedTest
    @ValueSource(strings = {"take", "read", "close"})
    void idleMembersSaveTheSnapshotAfterAllHaveFailed(String step) {
        world.all().forEach(one -> fail(one, step, 1));
        add(25);

        for (VirtualMember one : world.all()) {
            world.until(() -> one.member.status().snapshotIndex() >= 20);
            assertThat(one.fatal).isEmpty();
            assertThat(one.member.metrics().snapshotFailures()).isOne();
            assertThat(one.counter.openSnapshots).isZero();
            awaitSum(world.restart(one), 25);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"take", "read"})
    void pauseDoublesUpToItsLimitAndTheLogIsKept(String step) {
        VirtualMember one = world.leader();
        List<Long> times = fail(one, step, 9);
        add(100);
        world.until(() -> times.size() == 9);

        for (int i = 0; i < 8; i++) {
            assertThat((times.get(i + 1) - times.get(i)) / ELECTION_TIMEOUT)
                    .isEqualTo(Math.min(1L << i, 64));
        }
        assertThat(one.member.status().firstLogIndex()).isOne();
        assertThat(files(one, "snapshot")).isEmpty();
        world.until(() -> one.member.status().snapshotIndex() > 100);
        add(25);
        world.until(() -> one.member.status().snapshotIndex() == 120);
    }

    @ParameterizedTest
    @ValueSource(strings = {"take", "read"})
    void callerLearnsOfTheFailureAndMayRetryAtOnce(String step) {
        VirtualMember one = world.leader();
        add(1);
        fail(one, step, 1);

        assertThat(world.await(one.member.saveSnapshot()))
                .isEqualTo(new SaveSnapshotOutcome.Refused(Reason.BUSY));
        assertThat(one.member.metrics().lastSnapshotFailure().orElseThrow())
                .hasMessage("cannot " + step);
        long failedAt = world.now();
        assertThat(world.await(one.member.saveSnapshot()))
                .isInstanceOf(SaveSnapshotOutcome.Saved.class);
        assertThat(world.now() - failedAt).isLessThan(ELECTION_TIMEOUT);
    }

    @Test
    void survivesAStateThatIsTooLargeToSerialize() {
        VirtualMember one = world.leader();
        one.counter.onSnapshotStep =
                _ -> {
                    throw new OutOfMemoryError("on purpose");
                };
        add(25);

        awaitSum(one, 25);
        assertThat(one.member.metrics().snapshotFailures()).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"take,true", "read,true", "close,true", "read,false", "close,false"})
    void followerCatchesUpAfterAFailedExport(String step, boolean seekable) {
        world = VirtualCluster.durable(1, 3, OFTEN);
        VirtualMember leader = world.leader();
        VirtualMember follower = world.follower();
        leader.storage.seekable = seekable;
        fail(leader, step, 1);
        world.partitioned.add(follower.id);
        add(50);
        world.run(1000 * MS);
        world.partitioned.clear();

        awaitSum(follower, 50);
        world.until(() -> leader.counter.openSnapshots == 0);
        assertThat(leader.fatal).isEmpty();
        assertThat(leader.isLeader()).isTrue();
        assertThat(leader.member.metrics().snapshotFailures()).isOne();
    }

    @Test
    void snapshotsDoNotPileUpBehindAStuckSnapshotThread() {
        VirtualMember one = world.leader();
        one.servingSnapshots = false;
        add(220);
        assertThat(one.counter.openSnapshots).isEqualTo(8);

        one.servingSnapshots = true;
        world.until(() -> one.counter.openSnapshots == 0);
    }

    @Test
    void closesASnapshotWhoseCallerHasGone() {
        VirtualMember one = world.leader();
        var request = one.member.snapshot();
        one.counter.onSnapshotStep = _ -> request.cancel(false);
        world.run(MS);

        assertThat(one.counter.snapshots).isOne();
        assertThat(one.counter.openSnapshots).isZero();
    }

    @Test
    void warningGivesTheCauseOnce() {
        Logger log = Logger.getLogger("io.jangada.node.internal.snapshot.SnapshotCoordinator");
        List<String> lines = new ArrayList<>();
        log.setFilter(line -> lines.add(new SimpleFormatter().format(line)));
        try {
            fail(world.leader(), "take", 1);
            add(25);
            world.until(() -> !lines.isEmpty());
        } finally {
            log.setFilter(null);
        }
        assertThat(lines.getFirst()).containsOnlyOnce("cannot take");
    }
}
