package io.jangada.node.internal.repair;

import static io.jangada.node.support.DurableCounter.READS_DAMAGE;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Outcome;
import io.jangada.node.Readiness;
import io.jangada.node.Reason;
import io.jangada.node.support.DurableClusterTestBase;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Message;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

/** A member whose durable state machine reports damage. */
@Tag("long")
final class DamagedStateTest extends DurableClusterTestBase {
    @BeforeEach
    void startThree() {
        start(3);
    }

    private void start(int members) {
        world = VirtualCluster.durable(1, members, OFTEN);
        world.all().forEach(world::restart);
        add(30);
        world.all().forEach(one -> awaitSum(one, 30));
    }

    private static boolean isRepairing(VirtualMember one) {
        return one.member.readiness().cause().equals(Readiness.Cause.REPAIRING);
    }

    private void loseDownloads() {
        world.lost =
                message ->
                        message instanceof Message.SnapshotChunk chunk
                                && chunk.lastIncludedIndex() > 0;
    }

    private void awaitRepair(VirtualMember one, long sum) {
        world.until(() -> !one.storage.damaged);
        awaitSum(one, sum);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void isReplacedInAnIdleClusterWhoseCheckpointIsCurrent(boolean leads) {
        VirtualMember victim = leads ? world.leader() : world.follower();
        var _ = world.await(victim.member.saveSnapshot());
        victim.storage.damaged = true;

        awaitRepair(victim, 30);
        assertThat(victim.isLeader()).isFalse();
        add(1);
        awaitSum(world.restart(victim), 31);
    }

    @Test
    void isReplacedWhileWritesContinue() {
        VirtualMember victim = world.follower();
        victim.storage.damaged = true;
        world.until(() -> {
            add(1);
            return !victim.storage.damaged;
        });
        awaitSum(victim, world.leader().counter.sum);
    }

    @Test
    void twoDamagedMembersServeUntilTheIntactOneReturns() {
        VirtualMember intact = world.follower();
        world.partitioned.add(intact.id);
        List<VirtualMember> victims = List.of(world.leader(), world.follower());
        victims.forEach(one -> one.storage.damaged = true);
        for (int i = 0; i < 200; i++) {
            world.run(50 * MS);
            assertThat(victims).noneMatch(DamagedStateTest::isRepairing);
        }
        add(1);

        world.partitioned.clear();
        victims.forEach(one -> awaitRepair(one, 31));
    }

    @Test
    void membersTakeTurns() {
        start(5);
        VirtualMember intact = world.follower();
        world.all().forEach(one -> one.storage.damaged = one != intact);
        world.until(() -> {
            assertThat(world.all().stream().filter(DamagedStateTest::isRepairing).count())
                    .isLessThan(2);
            return world.all().stream().noneMatch(one -> one.storage.damaged);
        });
        world.all().forEach(one -> awaitSum(one, 30));
    }

    @Test
    void damagedLeaderGoesBeforeAHaltedMemberThatNeedsItsSnapshot() {
        VirtualMember leader = world.leader();
        VirtualMember halted = world.follower();
        loseDownloads();
        halted.storage.damaged = true;
        var _ = world.await(leader.add(READS_DAMAGE));
        world.until(() -> isRepairing(halted));
        world.partitioned.add(halted.id);
        world.run(40_000 * MS); // The leader releases the snapshot that it has offered.
        add(50);
        world.run(500 * MS);
        assertThat(leader.member.status().firstLogIndex() - 1)
                .isGreaterThan(halted.member.status().lastLogIndex());

        leader.storage.damaged = true;
        world.partitioned.clear();
        world.lost = Message.TimeoutNow.class::isInstance; // A hand-over would end the wait too.
        world.all().forEach(one -> awaitRepair(one, 80 + READS_DAMAGE));
    }

    @Test
    void servesAgainIfTheSnapshotDoesNotArrive() {
        VirtualMember victim = world.follower();
        loseDownloads();
        victim.storage.damaged = true;
        world.until(() -> victim.member.metrics().awaitsRepairSnapshot());
        add(1);

        awaitSum(victim, 31);
        assertThat(victim.storage.damaged).isTrue();
        world.lost = _ -> false;
        awaitRepair(victim, 31);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void waitsAtAnEntryThatItCannotApplyAndStillReplicates(boolean restarts) {
        world.partitioned.add(world.follower().id);
        VirtualMember victim = world.follower();
        loseDownloads();
        victim.storage.damaged = true;
        victim.applying = false; // The entry is in the middle of a batch.
        add(2);
        var _ = world.await(world.leader().add(READS_DAMAGE));
        add(3);
        victim.applying = true;
        victim = restarts ? world.restart(victim) : victim;
        world.run(20_000 * MS);

        assertThat(victim.fatal).isEmpty();
        assertThat(victim.storage.written.sum()).isEqualTo(30);
        assertThat(victim.member.readiness().reason()).contains("cannot apply");
        assertThat(world.await(victim.add(1))).isEqualTo(new Outcome.Refused<Long>(Reason.BEHIND));
        world.lost = _ -> false;
        awaitRepair(victim, 35 + READS_DAMAGE);
        assertThat(victim.member.queueDepths().applyBytes()).isZero();
    }

    @Test
    void soleMemberServesUntilAnEntryNeedsTheDamagedData() {
        start(1);
        VirtualMember sole = world.leader();
        sole.storage.damaged = true;
        world.run(10_000 * MS);
        add(1);

        assertThat(world.await(sole.add(READS_DAMAGE)))
                .isEqualTo(new Outcome.Refused<Long>(Reason.TIMED_OUT));
        assertThat(sole.fatal).isEmpty();
        assertThat(sole.storage.written.sum()).isEqualTo(31);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void soleMemberAdvisesABackupOnlyIfItsLogIsCompacted(boolean compacted) {
        world = VirtualCluster.durable(1, 1, OFTEN);
        int sum = compacted ? 200 : 5;
        add(sum);
        VirtualMember sole = world.leader();
        world.await(sole.member.saveSnapshot());
        sole.storage.damaged = true;
        world.await(sole.add(READS_DAMAGE));
        world.until(() -> isRepairing(sole));

        String advice = sole.member.readiness().reason();
        assertThat(advice.contains("backup")).as(advice).isEqualTo(compacted);
        assertThat(advice.contains("the log rebuilds it without loss")).isEqualTo(!compacted);
        if (!compacted) {
            sole.storage.wipe();
            sole.storage.damaged = false;
            awaitSum(world.restart(sole), sum + READS_DAMAGE);
        }
    }
}
