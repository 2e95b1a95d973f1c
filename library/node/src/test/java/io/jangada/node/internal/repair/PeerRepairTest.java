package io.jangada.node.internal.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.ChangeOutcome;
import io.jangada.node.Outcome;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.internal.wire.RepairMessage;
import io.jangada.node.storage.ScrubPolicy;
import io.jangada.node.support.DurableClusterTestBase;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.Message;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** Tests that members repair each other's logs and states (R5, R6, R18). */
final class PeerRepairTest extends DurableClusterTestBase {
    /** Each of these commands occurs once in a log, so a test can find its record. */
    private static final long A = 7_001_001;

    private static final long B = 7_002_002;
    private static final long C = 7_003_003;

    private void startCluster(VirtualCluster cluster) {
        world = cluster;
        restartAll();
    }

    private void restartAll() {
        world.all().forEach(world::restart);
    }

    private void write(long... amounts) {
        for (long amount : amounts) {
            assertThat(world.await(world.leader().add(amount))).isInstanceOf(Outcome.Applied.class);
        }
        world.run(1000 * MS); // Every member proves its last batch.
    }

    /** Writes enough to push the earlier entries out of the members' caches. */
    private void evictCaches() {
        for (int i = 0; i < 200; i++) {
            var _ = world.await(world.leader().add(0));
        }
    }

    private static void damage(VirtualMember one, long amount) {
        for (String file : files(one, "segment-")) {
            byte[] bytes = one.disk.bytes(file);
            int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(Long.toString(amount));
            if (at >= 0) {
                bytes[at] ^= 1;
                return;
            }
        }
        throw new AssertionError(one.id + " has no entry with " + amount);
    }

    private void awaitSumEverywhere(long sum) {
        world.all().forEach(one -> awaitSum(one, sum));
        world.until(() ->
                world.all().stream().allMatch(one -> one.member.metrics().damagedEntries() == 0));
    }

    @Test
    void eachMemberIsDamagedInADifferentPlace() {
        startCluster(new VirtualCluster(1, 3));
        write(A, B, C);
        damage(world.get(1), A);
        damage(world.get(1), B);
        damage(world.get(2), B);
        damage(world.get(2), C);
        damage(world.get(3), C);

        restartAll();
        awaitSumEverywhere(A + B + C);
        assertThat(world.get(1).member.metrics().entriesRepaired()).isEqualTo(2);

        restartAll();
        assertThat(world.get(1).member.metrics().damagedEntriesFound()).isZero();
        awaitSumEverywhere(A + B + C);
    }

    @Test
    void membersStopAndNameAnEntryThatIsDamagedEverywhere() {
        startCluster(new VirtualCluster(1, 3));
        write(A, B, C);
        long index = world.leader().counter.indexes.get(1);
        world.all().forEach(one -> damage(one, B));

        restartAll();
        world.until(() -> world.all().stream().noneMatch(one -> one.fatal.isEmpty()));

        for (VirtualMember one : world.all()) {
            assertThat(one.fatal)
                    .singleElement()
                    .asString()
                    .contains("log entry " + index + " of term", "segment-", "no intact copy");
            assertThat(one.counter.sum).isEqualTo(A);
        }
    }

    @Test
    void membersWaitForTheOneThatHasTheOnlyCopy() {
        startCluster(new VirtualCluster(1, 3));
        write(A, B);
        damage(world.get(1), A);
        damage(world.get(2), A);
        world.partitioned.add(world.get(3).id);
        restartAll();

        world.run(10_000 * MS);
        assertThat(world.all()).allMatch(one -> one.fatal.isEmpty() && one.counter.sum == 0);

        world.partitioned.clear();
        awaitSumEverywhere(A + B);
    }

    @Test
    void leaderDiscardsADamagedEntryThatNoOtherMemberHas() {
        startCluster(new VirtualCluster(1, 3));
        write(A);
        VirtualMember leader = world.leader();
        world.lost = message -> message instanceof Message.AppendEntries;
        var _ = leader.add(B);
        world.run(50 * MS);
        damage(leader, B);
        restartAll(); // Only the member with the longest log can win, and it cannot hand over.
        long last = world.get((int) leader.id.value()).member.status().lastLogIndex();
        world.lost =
                message ->
                        message instanceof Message.TimeoutNow
                                || (message instanceof Message.PreVote vote
                                        && vote.lastLogIndex() < last);
        VirtualMember damaged = world.leader();
        assertThat(damaged.id).isEqualTo(leader.id);

        world.until(() -> damaged.member.status().lastLogIndex() < last);
        assertThat(damaged.isLeader()).isFalse();

        world.lost = _ -> false;
        write(C);
        restartAll();
        awaitSumEverywhere(A + C);
    }

    @Test
    void scrubbingRepairsRunningMembers() {
        startCluster(new VirtualCluster(1, 3));
        write(A, B, C);
        evictCaches();
        damage(world.get(1), A);
        damage(world.get(2), B);
        damage(world.get(3), C);

        world.all()
                .forEach(one ->
                        one.member.setScrubPolicy(new ScrubPolicy(Duration.ofSeconds(1), 8 << 20)));
        world.until(() ->
                world.all().stream().allMatch(one -> one.member.metrics().entriesRepaired() == 1));

        world.all().forEach(one -> assertThat(files(one, "repaired-")).hasSize(1));
        restartAll();
        assertThat(world.all()).allMatch(one -> one.member.metrics().damagedEntriesFound() == 0);
        awaitSumEverywhere(A + B + C);
    }

    @Test
    void leaderThatCannotReadAnAppliedEntrySendsASnapshot() {
        startCluster(new VirtualCluster(1, 3));
        world.intercept = // No copy arrives.
                message -> message instanceof PeerMessage.Repair(_, RepairMessage.EntryResponse _);
        VirtualMember behind = world.follower();
        world.partitioned.add(behind.id);
        write(A, B);
        evictCaches();
        VirtualMember leader = world.leader();
        damage(leader, A);

        world.partitioned.clear();

        awaitSumEverywhere(A + B);
        assertThat(leader.member.metrics().damagedEntriesFound()).isEqualTo(1);
        assertThat(behind.member.stats().snapshotsRestored()).isPositive();
    }

    @Test
    void downloadsASnapshotInPlaceOfAnEntryThatThePeersHaveCompacted() {
        startCluster(new VirtualCluster(1, 3));
        world.snapshots = OFTEN;
        world.restart(world.get(1));
        world.restart(world.get(2));
        write(A, B);
        add(60);
        world.until(() ->
                world.get(1).member.status().firstLogIndex() > 20
                        && world.get(2).member.status().firstLogIndex() > 20);
        damage(world.get(3), A);

        world.restart(world.get(3));

        awaitSumEverywhere(A + B + 60);
        restartAll();
        awaitSumEverywhere(A + B + 60);
    }

    @Test
    void snapshotReplacesADamagedConfigurationThatThePeersHaveCompacted() {
        startCluster(new VirtualCluster(1, 3));
        world.snapshots = OFTEN;
        world.restart(world.get(1));
        world.restart(world.get(2));
        write(B);
        Members changed = world.members().withAddresses(Bytes.utf8(Long.toString(A)));
        assertThat(world.await(world.leader().member.changeMembers(world.members(), changed)))
                .isInstanceOf(ChangeOutcome.Changed.class);
        add(45);
        write(C);
        assertThat(world.get(1).member.status().snapshotIndex())
                .isBetween(20L, world.get(3).member.status().lastLogIndex() - 1);
        damage(world.get(3), A);

        VirtualMember again = world.restart(world.get(3));

        awaitSumEverywhere(B + C + 45);
        assertThat(again.member.members()).isEqualTo(changed);
        assertThat(world.restart(again).member.members()).isEqualTo(changed);
    }

    @Test
    void membersStopIfAConfigurationIsDamagedEverywhere() {
        startCluster(new VirtualCluster(1, 3));
        write(B);
        Members changed = world.members().withAddresses(Bytes.utf8(Long.toString(A)));
        var _ = world.await(world.leader().member.changeMembers(world.members(), changed));
        write(C);
        world.all().forEach(one -> damage(one, A));

        restartAll();

        world.until(() -> world.all().stream().noneMatch(one -> one.fatal.isEmpty()));
        assertThat(world.get(1).fatal).singleElement().asString().contains("CONFIGURATION");
    }

    @Test
    void twoMembersLoseTheirStateWhileTheIntactOneLags() {
        startCluster(
                VirtualCluster.durable(
                        1,
                        3,
                        new SnapshotPolicy(
                                1 << 20, 20, 3_600_000 * MS, 1 << 20, 15, 64 << 20, 50 * MS)));
        add(200);
        VirtualMember intact = world.follower();
        awaitSum(intact, 200);
        world.partitioned.add(intact.id);
        add(5);
        List<VirtualMember> others = world.all().stream().filter(one -> one != intact).toList();
        others.forEach(one -> one.storage.wipe());

        restartAll();
        world.partitioned.clear();

        awaitSumEverywhere(205);
        for (VirtualMember one : others) {
            assertThat(world.get((int) one.id.value()).machine.restoredVersion).isPositive();
        }
        restartAll();
        awaitSumEverywhere(205);
    }
}
