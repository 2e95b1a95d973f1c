package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.internal.wal.Lane;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.ProposalId;
import io.jangada.node.storage.Payload;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Bytes;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.Sizes;
import io.jangada.raft.Standing;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Runs three members on one thread, from proposal through disk to result. */
class MemberTest {
    private final VirtualCluster world = new VirtualCluster(1, 3);

    @Test
    void electsOneLeader() {
        VirtualMember leader = world.leader();
        world.run(1_000 * VirtualCluster.MILLISECOND);

        assertThat(world.all().stream().filter(VirtualMember::isLeader)).containsExactly(leader);
        assertThat(world.all()).allMatch(one -> leader.id.equals(one.member.status().leader()));
    }

    @Test
    void everyMemberAppliesLeadersProposal() {
        CompletableFuture<Outcome<Long>> result = world.leader().add(5);
        world.until(result::isDone);

        assertThat(result.join()).isInstanceOf(Outcome.Applied.class);
        world.until(() -> world.all().stream().allMatch(one -> one.counter.sum == 5));
    }

    @Test
    void followerForwardsProposalsToLeader() {
        VirtualMember follower = world.follower();
        List<CompletableFuture<Outcome<Long>>> results = new ArrayList<>();
        for (int i = 1; i <= 100; i++) {
            results.add(follower.add(i));
        }
        world.until(() -> results.stream().allMatch(CompletableFuture::isDone));

        long sum = 0;
        for (int i = 1; i <= 100; i++) {
            sum += i;
            Outcome<Long> outcome = results.get(i - 1).join();
            assertThat(outcome).isInstanceOf(Outcome.Applied.class);
            assertThat(((Outcome.Applied<Long>) outcome).result()).isEqualTo(sum);
        }
    }

    @Test
    void proposalWaitsThroughElection() {
        CompletableFuture<Outcome<Long>> early = world.get(2).add(7);
        world.until(early::isDone);

        assertThat(early.join()).isInstanceOf(Outcome.Applied.class);
    }

    @Test
    void appliesDuplicatedForwardOnce() {
        world.duplicateForwards = true;
        VirtualMember follower = world.follower();
        for (int i = 0; i < 50; i++) {
            CompletableFuture<Outcome<Long>> result = follower.add(1);
            world.until(result::isDone);
        }
        world.run(500 * VirtualCluster.MILLISECOND);

        assertThat(world.all()).allMatch(one -> one.counter.sum == 50);
        assertThat(world.leader().member.stats().duplicatesDropped()).isPositive();
    }

    @Test
    void readOnAnyMemberSeesAcknowledgedWrites() {
        VirtualMember leader = world.leader();
        for (int i = 1; i <= 20; i++) {
            CompletableFuture<Outcome<Long>> written = leader.add(1);
            world.until(written::isDone);
            VirtualMember reader = world.get(1 + i % 3);
            CompletableFuture<ReadOutcome> read = reader.member.read(ReadMode.READ_INDEX);
            long[] seen = {-1};
            CompletableFuture<Void> after = read.thenAccept(_ -> seen[0] = reader.counter.sum);
            world.until(after::isDone);

            assertThat(read.join()).isInstanceOf(ReadOutcome.Ready.class);
            assertThat(seen[0]).isEqualTo(i);
        }
    }

    @Test
    void retriesLostReadIndexRequest() {
        VirtualMember follower = world.follower();
        world.lostReadIndexRequests = 2;
        CompletableFuture<ReadOutcome> read = follower.member.read(ReadMode.READ_INDEX);
        world.until(read::isDone);

        assertThat(read.join()).isInstanceOf(ReadOutcome.Ready.class);
        assertThat(world.lostReadIndexRequests).isZero();
    }

    @Test
    void partitionedLeaderServesNothingWhileOthersContinue() {
        VirtualMember old = world.leader();
        world.partitioned.add(old.id);
        CompletableFuture<Outcome<Long>> lost = old.add(1);
        CompletableFuture<ReadOutcome> read = old.member.read(ReadMode.READ_INDEX);
        VirtualMember next = world.leader();
        CompletableFuture<Outcome<Long>> written = next.add(10);
        world.until(written::isDone);

        assertThat(written.join()).isInstanceOf(Outcome.Applied.class);
        world.until(() -> lost.isDone() && read.isDone());
        assertThat(lost.join()).isEqualTo(new Outcome.Refused<>(Reason.TIMED_OUT));
        assertThat(read.join()).isEqualTo(new ReadOutcome.Refused(Reason.TIMED_OUT));
        assertThat(old.member.status().role()).isNotEqualTo(Standing.LEADER);

        world.partitioned.clear();
        world.until(() -> old.counter.sum == 10);
        assertThat(old.counter.indexes).isEqualTo(next.counter.indexes);
    }

    @Test
    void recoversLogAfterRestart() {
        for (int i = 0; i < 30; i++) {
            CompletableFuture<Outcome<Long>> result = world.follower().add(1);
            world.until(result::isDone);
        }
        world.all().forEach(world::restart);
        world.run(1_000 * VirtualCluster.MILLISECOND);
        CompletableFuture<Outcome<Long>> more = world.get(1).add(1);
        world.until(more::isDone);

        assertThat(more.join())
                .isInstanceOfSatisfying(
                        Outcome.Applied.class,
                        applied -> assertThat(applied.result()).isEqualTo(31L));
        world.until(() -> world.all().stream().allMatch(one -> one.counter.sum == 31));
    }

    /** The applier's queue is also bounded when the entries come from disk. */
    @Test
    void replayAfterRestartRespectsApplyLimit() {
        addOnes(world.leader(), 600);
        addOnes(world.leader(), 600);
        world.applyBytesMax = 2_000;
        VirtualMember again = world.restart(world.leader());
        again.applying = false;
        world.run(1_000 * VirtualCluster.MILLISECOND);
        assertThat(again.member.queueDepths().applyBytes()).isBetween(1L, 4_000L);
        again.applying = true;
        world.until(() -> again.counter.sum == 1_200);
    }

    @Test
    void followerCatchesUpFromLeadersWal() {
        VirtualMember away = world.follower();
        world.partitioned.add(away.id);
        VirtualMember leader = world.leader();
        for (int round = 0; round < 20; round++) {
            List<CompletableFuture<Outcome<Long>>> results = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                results.add(leader.add(1));
            }
            world.until(() -> results.stream().allMatch(CompletableFuture::isDone));
        }
        VirtualMember again = world.restart(leader);
        world.partitioned.clear();

        world.until(() -> away.counter.sum == 2000 && again.counter.sum == 2000);
        assertThat(away.counter.indexes).isEqualTo(again.counter.indexes);
    }

    @Test
    void neverAppliesOverwrittenEntryThatIsStillOnDisk() {
        // More entries than one batch holds, so that a second read reaches into the tail.
        VirtualMember old = world.leader();
        addOnes(old, 600);
        addOnes(old, 600);
        world.until(() -> world.all().stream().allMatch(one -> one.counter.sum == 1_200));
        world.partitioned.add(old.id);
        for (int i = 0; i < 5; i++) {
            CompletableFuture<Outcome<Long>> _ = old.add(1_000_000);
        }
        world.run(50 * VirtualCluster.MILLISECOND);
        VirtualMember next = world.leader();
        addOnes(next, 5);
        VirtualMember again = world.restart(old);
        again.writing = false;
        again.reading = false;
        world.partitioned.clear();
        world.run(500 * VirtualCluster.MILLISECOND);
        // Serves only the read with which the member compares its log with the leader's.
        while (again.member.disk(Lane.FETCH).doWork()) {}
        long committed = next.member.status().commitIndex();
        world.until(() -> again.member.status().commitIndex() == committed);
        again.reading = true;
        world.run(500 * VirtualCluster.MILLISECOND);
        again.writing = true;
        world.until(() -> again.counter.indexes.size() == 1_205);

        assertThat(again.fatal).isEmpty();
        assertThat(again.counter.sum).isEqualTo(1_205);
        assertThat(again.counter.indexes).isEqualTo(next.counter.indexes);
    }

    private void addOnes(VirtualMember member, int count) {
        List<CompletableFuture<Outcome<Long>>> results = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            results.add(member.add(1));
        }
        world.until(() -> results.stream().allMatch(CompletableFuture::isDone));
    }

    @Test
    void transfersLeadershipOnRequest() {
        VirtualMember old = world.leader();
        CompletableFuture<TransferOutcome> done = old.member.transferLeadership(null);
        world.until(done::isDone);

        assertThat(world.leader()).isNotSameAs(old);
        assertThat(done.join()).isEqualTo(new TransferOutcome.Transferred(world.leader().id));
    }

    @Test
    void rejectsExcessProposalsAsBusy() {
        List<CompletableFuture<Outcome<Long>>> results = new ArrayList<>();
        for (int i = 0; i <= 1024; i++) {
            results.add(world.get(1).add(1));
        }
        assertThat(results.getLast().join()).isEqualTo(new Outcome.Refused<>(Reason.BUSY));
        assertThat(results.get(1000)).isNotDone();
    }

    @Test
    void isBusyWhileApplyLagExceedsLimit() {
        VirtualMember leader = world.leader();
        VirtualMember follower = world.follower();
        leader.applying = false;
        for (int i = 0; i < 5; i++) {
            addOnes(follower, 990);
        }
        assertThat(leader.member.isBusy()).isFalse();
        addOnes(follower, 100);

        assertThat(leader.member.isBusy()).isTrue();
        assertThat(leader.add(1)).isCompletedWithValue(new Outcome.Refused<>(Reason.BUSY));
        leader.applying = true;
        world.until(() -> leader.counter.sum == 5_050);
        assertThat(leader.member.isBusy()).isFalse();
        addOnes(leader, 1);
        assertThat(leader.counter.sum).isEqualTo(5_051);
    }

    @Test
    void rejectsExcessReadsAsBusy() {
        for (int i = 0; i < 8; i++) {
            assertThat(world.get(1).member.read(ReadMode.READ_INDEX)).isNotDone();
        }
        assertThat(world.get(1).member.read(ReadMode.READ_INDEX).join())
                .isEqualTo(new ReadOutcome.Refused(Reason.BUSY));
    }

    @Test
    void rejectsOversizedCommand() {
        assertThat(world.get(1).member.propose(Bytes.owned(new byte[(1 << 16) + 1])).join())
                .isEqualTo(new Outcome.Refused<>(Reason.TOO_LARGE));
    }

    @Test
    void dropsMalformedForward() {
        VirtualMember leader = world.leader();
        List<Payload> bad =
                List.of(
                        EntryCodec.encode(
                                new ProposalId(new ServerId(9), 1, 1),
                                Bytes.owned(new byte[1 << 17])),
                        new Payload(Payload.Kind.COMMAND, Bytes.utf8("without an origin")),
                        Payload.NO_OP);
        for (Payload payload : bad) {
            Message forward = new Message.Forward(1, Sizes.of(payload.size()));
            Frame frame = new Frame(1, forward, List.of(payload));
            leader.member.receiver().receive(world.follower().id, List.of(frame));
        }
        addOnes(leader, 1);

        assertThat(leader.counter.indexes).containsExactly(3L);
        assertThat(world.all()).allMatch(one -> one.fatal.isEmpty());
    }

    @Test
    void transfersLeadershipToResponsiveMember() {
        VirtualMember leader = world.leader();
        VirtualMember dead = world.follower();
        world.all().forEach(one -> one.writing = one == leader || one == dead);
        addOnes(leader, 1);
        world.partitioned.add(dead.id);
        world.run(200 * VirtualCluster.MILLISECOND);
        world.all().forEach(one -> one.writing = true);
        CompletableFuture<TransferOutcome> transfer = leader.member.transferLeadership(null);
        world.until(transfer::isDone);

        assertThat(transfer.join()).isInstanceOf(TransferOutcome.Transferred.class);
        assertThat(leader.isLeader()).isFalse();
    }

    @Test
    void readTimesOutWhenLeaderNeverResponds() {
        world.all().forEach(one -> one.writing = false);
        VirtualMember leader = world.leader();
        CompletableFuture<ReadOutcome> read = world.follower().member.read(ReadMode.READ_INDEX);
        world.run(1_900 * VirtualCluster.MILLISECOND);
        assertThat(read).isNotDone();
        world.run(200 * VirtualCluster.MILLISECOND);

        assertThat(leader.isLeader()).isTrue();
        assertThat(read).isCompletedWithValue(new ReadOutcome.Refused(Reason.TIMED_OUT));
    }

    @Test
    void proposalFailsWithNoLeaderWithoutQuorum() {
        world.partitioned.add(world.get(2).id);
        world.partitioned.add(world.get(3).id);
        CompletableFuture<Outcome<Long>> result = world.get(1).add(1);
        world.until(result::isDone);

        assertThat(result.join()).isEqualTo(new Outcome.Refused<>(Reason.NO_LEADER));
    }

    @Test
    void releasesProposalsThatExpiredWithoutLeader() {
        VirtualMember alone = world.get(1);
        world.partitioned.add(world.get(2).id);
        world.partitioned.add(world.get(3).id);
        for (int i = 0; i < 3; i++) {
            List<CompletableFuture<Outcome<Long>>> results = new ArrayList<>();
            for (int each = 0; each < 100; each++) {
                results.add(alone.add(1));
            }
            world.until(() -> results.stream().allMatch(CompletableFuture::isDone));
        }
        assertThat(alone.member.context.proposals().unsent()).isEmpty();
    }

    @Test
    void failedWriteStopsMember() {
        VirtualMember leader = world.leader();
        leader.disk.failing = true;
        CompletableFuture<Outcome<Long>> last = leader.add(1);
        world.until(last::isDone);

        assertThat(last.join()).isEqualTo(new Outcome.Refused<>(Reason.STOPPED));
        assertThat(leader.fatal).hasSize(1);
        assertThat(leader.member.isStopped()).isTrue();
        assertThat(leader.add(1).join()).isEqualTo(new Outcome.Refused<>(Reason.STOPPED));

        leader.disk.failing = false;
        world.partitioned.add(leader.id);
        CompletableFuture<Outcome<Long>> next = world.leader().add(5);
        world.until(next::isDone);
        assertThat(next.join()).isInstanceOf(Outcome.Applied.class);
    }

    @Test
    void leaderReadTimesOutWhenApplyStalls() {
        world.loseTransfers = true; // Otherwise it hands over, and fails the read as a follower.
        assertThat(readWithoutApplying(world.leader(), world.follower()))
                .isEqualTo(Reason.TIMED_OUT);
    }

    @Test
    void followerReadFailsAsBehindWhenApplyStalls() {
        assertThat(readWithoutApplying(world.follower(), world.leader())).isEqualTo(Reason.BEHIND);
    }

    /**
     * Returns why a read fails at {@code behind}, which applies nothing, after {@code other} has
     * written.
     */
    private Reason readWithoutApplying(VirtualMember behind, VirtualMember other) {
        behind.applying = false;
        CompletableFuture<Outcome<Long>> written = other.add(1);
        world.until(written::isDone);
        CompletableFuture<ReadOutcome> read = behind.member.read(ReadMode.READ_INDEX);
        world.until(read::isDone);
        return ((ReadOutcome.Refused) read.join()).why();
    }

    @Test
    void leaderWithSlowDiskAcceptsNoMoreThanItsQueueHolds() {
        // The leader would hand over after half an election timeout.
        VirtualCluster cluster = new VirtualCluster(1, 3, Settings.of(30, 1_000));
        VirtualMember leader = cluster.leader();
        leader.writing = false;
        List<CompletableFuture<Outcome<Long>>> results = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            VirtualMember proposer = i < 10 || i >= 50 ? cluster.follower() : leader;
            results.add(proposer.member.propose(Bytes.utf8("0".repeat(60_000) + "1")));
            cluster.run(VirtualCluster.MILLISECOND);
        }
        cluster.run(300 * VirtualCluster.MILLISECOND);
        assertThat(leader.isLeader()).isTrue();
        assertThat(leader.counter.sum).as("1 MiB at 60,000 bytes each").isBetween(15L, 20L);

        leader.writing = true;
        cluster.until(() -> results.stream().allMatch(CompletableFuture::isDone));
        assertThat(results).allMatch(result -> result.join() instanceof Outcome.Applied<Long>);
        assertThat(leader.counter.sum).isEqualTo(60);
    }

    @Test
    void applyFailureFailsAllPendingRequests() {
        VirtualMember leader = world.leader();
        leader.counter.poison = 3;
        List<CompletableFuture<Outcome<Long>>> results = new ArrayList<>();
        for (long i = 1; i <= 4; i++) {
            results.add(leader.add(i));
        }
        world.until(() -> leader.member.isStopped());

        assertThat(results)
                .allSatisfy(result ->
                        assertThat(result)
                                .isCompletedWithValue(new Outcome.Refused<>(Reason.STOPPED)));
        assertThat(leader.member.transferLeadership(null))
                .isCompletedWithValue(new TransferOutcome.Failed(Reason.STOPPED));
    }

    @Test
    void closeFailsAllPendingRequests() {
        VirtualMember one = world.get(1);
        CompletableFuture<Outcome<Long>> proposal = one.add(1);
        CompletableFuture<ReadOutcome> read = one.member.read(ReadMode.READ_INDEX);
        CompletableFuture<TransferOutcome> transfer = one.member.transferLeadership(null);
        one.member.close();

        assertThat(transfer).isCompletedWithValue(new TransferOutcome.Failed(Reason.STOPPED));

        assertThat(proposal.join()).isEqualTo(new Outcome.Refused<>(Reason.STOPPED));
        assertThat(read.join()).isEqualTo(new ReadOutcome.Refused(Reason.STOPPED));
    }
}
