package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Members whose disk has no room for the next segment, on virtual time (R15). */
class FullDiskTest {
    private static final long SECOND = 1_000 * VirtualCluster.MILLISECOND;
    private static final Outcome<Long> NO_SPACE = new Outcome.Refused<>(Reason.NO_SPACE);

    private final VirtualCluster world = new VirtualCluster(3, 3);

    /** The total of all acknowledged commands. */
    private long sum;

    @Test
    @DisplayName(
            "R15: a full disk rejects proposals with NO_SPACE, and serves reads and heartbeats")
    void fullDiskRejectsProposalsButServesReadsAndVotes() {
        world.all().forEach(each -> each.disk.full = true);
        fill();
        VirtualMember full = world.leader();
        world.run(60 * SECOND);
        assertThat(world.leader()).as("no other member has more space").isSameAs(full);
        assertThat(world.get(1).member.stats().leaderChanges()).isEqualTo(1);

        for (VirtualMember each : world.all()) {
            assertThat(each.add(1)).isCompletedWithValue(NO_SPACE);
            CompletableFuture<ReadOutcome> read = each.member.read(ReadMode.READ_INDEX);
            world.until(read::isDone);
            assertThat(read.join()).isInstanceOf(ReadOutcome.Ready.class);
            assertThat(each.counter.sum).isEqualTo(sum);
            assertThat(each.fatal).isEmpty();
        }
        VirtualMember leader = world.leader();
        world.partitioned.add(leader.id);
        VirtualMember next = world.leader();
        assertThat(next).as("votes are given on a full disk").isNotSameAs(leader);
        world.partitioned.clear();
    }

    @Test
    @DisplayName("R15: allocation on a full disk is retried with a backoff of up to four seconds")
    void retriesFullDiskWithBackoff() {
        VirtualMember follower = world.follower();
        follower.disk.full = true;
        fill();
        int before = follower.disk.creates;
        world.run(60 * SECOND);

        assertThat(follower.disk.creates - before).isBetween(60 / 4 - 1, 60 / 4 + 5);
    }

    @Test
    @DisplayName("R15: proposals are accepted again within ten seconds after space is freed")
    void resumesWhenSpaceIsFreed() {
        world.all().forEach(each -> each.disk.full = true);
        fill();
        world.run(60 * SECOND);
        world.all().forEach(each -> each.disk.full = false);
        world.run(10 * SECOND);

        for (VirtualMember each : world.all()) {
            CompletableFuture<Outcome<Long>> result = each.add(1);
            world.until(result::isDone);
            assertThat(result.join()).isInstanceOf(Outcome.Applied.class);
            sum++;
        }
        world.until(() -> world.all().stream().allMatch(each -> each.counter.sum == sum));
        world.all().forEach(world::restart);
        world.until(() -> world.all().stream().allMatch(each -> each.counter.sum == sum));
    }

    @Test
    @DisplayName("R15: a leader with a full disk transfers leadership to a member with free space")
    void leaderWithFullDiskTransfersLeadership() {
        VirtualMember full = world.leader();
        full.disk.full = true;
        fill();
        world.until(() -> !full.isLeader());
        VirtualMember next = world.leader();
        world.run(30 * SECOND);

        assertThat(world.leader()).as("leadership does not return").isSameAs(next);
        assertThat(full.add(1)).isCompletedWithValue(NO_SPACE);
        CompletableFuture<Outcome<Long>> result = next.add(1);
        world.until(result::isDone);
        assertThat(result.join()).isInstanceOf(Outcome.Applied.class);
    }

    @Test
    void transferWithoutTargetPassesOverFullDisk() {
        VirtualMember leader = world.leader();
        VirtualMember full = world.follower();
        world.priorities.put(full.id, 9);
        full.disk.full = true;
        fill();
        world.run(SECOND);
        CompletableFuture<TransferOutcome> done = leader.member.transferLeadership(null);
        world.until(done::isDone);

        assertThat(done.join()).isInstanceOf(TransferOutcome.Transferred.class);
        assertThat(world.leader()).isNotIn(leader, full);
    }

    @Test
    @DisplayName(
            "R15: a target with a full disk declines leadership, and the next is tried at once")
    void leadershipMovesToMemberWithFreeSpace() {
        for (VirtualMember only : world.all()) {
            VirtualMember full = world.leader();
            if (only == full) {
                continue;
            }
            world.all().forEach(each -> each.disk.full = each != only);
            fill();
            world.run(3 * SECOND);
            assertThat(only.isLeader()).as("%s has room", only.id).isTrue();
            world.all().forEach(each -> each.disk.full = false);
            world.run(10 * SECOND);
        }
    }

    @Test
    @DisplayName(
            "R15: a follower with a full disk falls behind, and catches up once space is freed")
    void followerWithFullDiskFallsBehindAndCatchesUp() {
        VirtualMember full = world.follower();
        full.disk.full = true;
        fill();
        for (int i = 0; i < 20; i++) {
            propose(world.leader(), 20_000);
        }
        world.run(SECOND);
        assertThat(full.member.status().durableIndex())
                .as("the entries exceed its last segment")
                .isLessThan(world.leader().member.status().durableIndex());
        assertThat(full.member.isStopped()).isFalse();

        full.disk.full = false;
        long last = world.leader().member.status().durableIndex();
        world.until(() -> full.member.status().durableIndex() == last);
        world.until(() -> full.counter.sum == sum);
        assertThat(full.counter.indexes).isEqualTo(world.leader().counter.indexes);
    }

    @Test
    @DisplayName("R15: a log write that finds no room is acknowledged only once it was repeated")
    void repeatsLogWriteThatFoundNoRoom() {
        VirtualMember leader = world.leader();
        propose(leader, 0);
        world.all().forEach(each -> each.disk.refusesOverwrites = true);
        CompletableFuture<Outcome<Long>> waiting = leader.add(1);
        world.run(3 * SECOND);

        assertThat(waiting).isCompletedWithValue(new Outcome.Refused<>(Reason.TIMED_OUT));
        assertThat(leader.add(-1)).as("the log has no room at all").isCompletedWithValue(NO_SPACE);
        CompletableFuture<ReadOutcome> read = leader.member.read(ReadMode.READ_INDEX);
        world.until(read::isDone);
        assertThat(read.join()).isInstanceOf(ReadOutcome.Ready.class);

        world.all().forEach(each -> each.disk.refusesOverwrites = false);
        world.until(() -> world.all().stream().noneMatch(each -> each.member.isDiskFull()));
        world.all().forEach(each -> assertThat(each.fatal).isEmpty());
        world.all().forEach(world::restart);
        world.until(() -> world.all().stream().allMatch(each -> each.counter.sum == 2));
    }

    @Test
    @DisplayName("R15: a vote that finds no room is given only once it was written again")
    void repeatsVoteThatFoundNoRoom() {
        VirtualMember old = world.leader();
        world.run(SECOND);
        List<VirtualMember> others = world.all().stream().filter(each -> each != old).toList();
        others.forEach(each -> each.disk.refusesOverwrites = true);
        world.partitioned.add(old.id);
        world.run(20 * SECOND);
        assertThat(others).allMatch(each -> each.fatal.isEmpty() && !each.isLeader());
        assertThat(others).anyMatch(each -> each.member.isDiskFull());

        others.forEach(each -> each.disk.refusesOverwrites = false);
        world.until(() -> others.stream().anyMatch(VirtualMember::isLeader));
    }

    @Test
    @DisplayName("R15: the end of the log is kept for commands that free space")
    void keepsTheLastRoomForCommandsThatFreeSpace() {
        world.all().forEach(each -> each.disk.full = true);
        fill();
        VirtualMember follower = world.follower();
        assertThat(outcomeOf(follower, "1")).isEqualTo(NO_SPACE);
        assertThat(outcomeOf(follower, "+0")).isInstanceOf(Outcome.Applied.class);

        Outcome<Long> outcome;
        do {
            outcome = outcomeOf(follower, "+0");
        } while (outcome instanceof Outcome.Applied<Long>);

        assertThat(outcome).isEqualTo(NO_SPACE);
        assertThat(outcomeOf(follower, "-1")).isInstanceOf(Outcome.Applied.class);
    }

    private Outcome<Long> outcomeOf(VirtualMember proposer, String command) {
        CompletableFuture<Outcome<Long>> result = proposer.member.propose(Bytes.utf8(command));
        world.until(result::isDone);
        return result.join();
    }

    /** Proposes until every full disk has used up its preallocated segments. */
    private void fill() {
        while (world.all().stream().anyMatch(each -> each.disk.full && !each.member.isDiskFull())) {
            propose(world.leader(), 30_000);
            world.run(10 * VirtualCluster.MILLISECOND);
        }
    }

    private void propose(VirtualMember proposer, int bytes) {
        CompletableFuture<Outcome<Long>> result =
                proposer.member.propose(Bytes.utf8("0".repeat(bytes) + "1"));
        world.until(result::isDone);
        if (result.join() instanceof Outcome.Applied<Long>) {
            sum++;
        }
    }
}
