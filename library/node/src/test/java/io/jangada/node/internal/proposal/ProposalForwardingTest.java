package io.jangada.node.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Outcome;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Bytes;
import io.jangada.raft.Settings;

import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** Proposals that were forwarded to a leader and then lost, delayed or duplicated. */
class ProposalForwardingTest {
    private static final long MS = VirtualCluster.MILLISECOND;
    private static final long ELECTION = 300 * MS;
    private static final int MANY = 50;

    private final VirtualCluster world = new VirtualCluster(1, 3);

    @Test
    void resendsLostForwardToNextLeader() {
        VirtualMember leader = world.leader();
        VirtualMember follower = world.follower();
        world.lostForwards = 1;
        CompletableFuture<Outcome<Long>> result = follower.add(1);
        world.run(10 * MS);
        world.partitioned.add(leader.id);
        world.leader();
        world.run(30 * MS);

        assertThat(result).as("as soon as there is a leader").isDone();
        assertThat(result.join()).isInstanceOf(Outcome.Applied.class);
        assertThat(follower.counter.sum).isEqualTo(1);
    }

    @Test
    void appliesResentProposalOnceIfOldLeaderReplicatedIt() {
        VirtualMember leader = world.leader();
        world.all().forEach(one -> one.writing = one == leader);
        List<CompletableFuture<Outcome<Long>>> results = new ArrayList<>();
        for (VirtualMember one : world.all()) {
            if (one != leader) {
                results.add(one.add(1));
            }
        }
        world.run(20 * MS);
        assertThat(leader.counter.sum).as("no follower has persisted it").isZero();
        world.partitioned.add(leader.id);
        world.all().forEach(one -> one.writing = true);
        world.until(() -> results.stream().allMatch(CompletableFuture::isDone));

        assertThat(results).allMatch(one -> one.join() instanceof Outcome.Applied<Long>);
        world.run(ELECTION);
        VirtualMember next = world.leader();
        assertThat(next.counter.sum).isEqualTo(2);
        assertThat(next.member.stats().duplicatesDropped()).isPositive();
    }

    @Test
    void deposedLeaderResendsItsLostProposal() {
        VirtualMember old = world.leader();
        world.partitioned.add(old.id);
        CompletableFuture<Outcome<Long>> result = old.add(1);
        world.run(50 * MS);
        world.leader();
        world.partitioned.clear();
        world.until(result::isDone);

        assertThat(result.join()).isInstanceOf(Outcome.Applied.class);
        assertThat(old.counter.sum).isEqualTo(1);
    }

    @Test
    void resendsOvertakenProposalImmediately() {
        VirtualMember follower = world.follower();
        world.lostForwards = 1;
        CompletableFuture<Outcome<Long>> lost = follower.add(1);
        world.run(MS);
        CompletableFuture<Outcome<Long>> next = follower.add(10);
        world.run(30 * MS);

        assertThat(next).isCompletedWithValue(new Outcome.Applied<>(3, 10L));
        assertThat(lost).isCompletedWithValue(new Outcome.Applied<>(4, 11L));
        assertThat(world.forwards).isEqualTo(3);
    }

    @Test
    void dropsLateCopyOfOvertakenProposal() {
        VirtualMember follower = world.follower();
        world.lateForwards = 1;
        CompletableFuture<Outcome<Long>> late = follower.add(1);
        world.run(MS);
        CompletableFuture<Outcome<Long>> next = follower.add(10);
        world.run(1_000 * MS);

        assertThat(next).isCompletedWithValue(new Outcome.Applied<>(3, 10L));
        assertThat(late).isCompletedWithValue(new Outcome.Applied<>(4, 11L));
        assertThat(world.all()).allMatch(one -> one.counter.sum == 11);
        assertThat(world.leader().member.stats().duplicatesDropped()).isEqualTo(1);
    }

    @Test
    void resendsSilentlyLostForwardAfterElectionTimeout() {
        VirtualMember follower = world.follower();
        world.lostForwards = 2;
        CompletableFuture<Outcome<Long>> result = follower.add(1);
        world.run(100 * MS);
        assertThat(world.forwards).isEqualTo(1);
        world.run(100 * MS);
        assertThat(world.forwards).as("after 150 ms").isEqualTo(2);
        world.until(result::isDone);

        assertThat(world.forwards).isEqualTo(3);
        assertThat(follower.counter.sum).isEqualTo(1);
    }

    @Test
    void resendingNewestProposalRevealsLossOfOlderOnes() {
        VirtualMember follower = world.follower();
        world.lostForwards = 1;
        List<CompletableFuture<Outcome<Long>>> results = proposeMany(follower);
        world.run(ELECTION);

        assertThat(results).allMatch(CompletableFuture::isDone);
        assertThat(follower.counter.sum).isEqualTo(MANY);
        assertThat(world.forwards).as("all, then the newest, then the others").isEqualTo(3);
    }

    /** A leader that takes two seconds to commit must not be sent all proposals again and again. */
    @Test
    void resendsOnlyNewestProposalToSlowLeader() {
        VirtualMember leader = world.leader();
        world.all().forEach(one -> one.writing = one == leader);
        List<CompletableFuture<Outcome<Long>>> results = proposeMany(world.follower());
        world.run(2_000 * MS);
        assertThat(world.leader()).isSameAs(leader);
        world.all().forEach(one -> one.writing = true);
        world.until(() -> results.stream().allMatch(CompletableFuture::isDone));
        // The follower completes the results, and may apply them before the leader does.
        world.until(() ->
                leader.member.status().lastApplied() == leader.member.status().lastLogIndex());

        assertThat(leader.counter.sum).isEqualTo(MANY);
        long resends = 2_000 / 150;
        assertThat(world.forwards).as("one for each election timeout").isEqualTo(1 + resends);
        assertThat(leader.member.stats().duplicatesDropped()).isEqualTo(resends);
    }

    private static List<CompletableFuture<Outcome<Long>>> proposeMany(VirtualMember proposer) {
        List<CompletableFuture<Outcome<Long>>> results = new ArrayList<>();
        for (int i = 0; i < MANY; i++) {
            results.add(proposer.add(1));
        }
        return results;
    }

    @Test
    void resendsImmediatelyWhenLeaderConnectionBreaks() {
        VirtualMember leader = world.leader();
        VirtualMember follower = world.follower();
        world.lostForwards = 1;
        CompletableFuture<Outcome<Long>> result = follower.add(1);
        world.run(MS);
        follower.member.receiver().lost(leader.id);
        world.run(30 * MS);

        assertThat(result).isCompletedWithValue(new Outcome.Applied<>(3, 1L));
    }

    @Test
    void leaderNeverResendsItsOwnProposals() {
        VirtualMember leader = world.leader();
        world.all().forEach(one -> one.writing = one == leader);
        CompletableFuture<Outcome<Long>> slow = leader.add(1);
        world.run(4 * ELECTION);
        assertThat(slow).isNotDone();
        world.all().forEach(one -> one.writing = true);
        world.until(slow::isDone);

        assertThat(leader.member.stats().duplicatesDropped()).isZero();
    }

    @Test
    void neverRejectsPreviouslySentProposalAsBusy() {
        VirtualCluster tight =
                new VirtualCluster(
                        1, 3, new Settings(150 * MS, 30 * MS, 100, 10, 8, 1000, 500, 8, 8));
        VirtualMember old = tight.leader();
        tight.lostForwards = Integer.MAX_VALUE;
        List<CompletableFuture<Outcome<Long>>> results = new ArrayList<>();
        for (VirtualMember one : tight.all()) {
            for (int i = 0; i < 20 && one != old; i++) {
                results.add(one.member.propose(Bytes.utf8("0".repeat(60) + "1")));
            }
        }
        tight.run(10 * MS);
        tight.partitioned.add(old.id);
        tight.lostForwards = 0;
        tight.until(() -> results.stream().allMatch(CompletableFuture::isDone));

        assertThat(results).allMatch(one -> one.join() instanceof Outcome.Applied<Long>);
        assertThat(tight.leader().counter.sum).isEqualTo(40);
    }

    /** Forwards are lost, duplicated and delayed, and leaders are partitioned. */
    @RepeatedTest(40)
    void appliesEachProposalOnceUnderRandomFaults(RepetitionInfo repetition) {
        Random random = new Random(repetition.getCurrentRepetition());
        VirtualCluster wild = new VirtualCluster(repetition.getCurrentRepetition(), 3);
        wild.leader();
        List<CompletableFuture<Outcome<Long>>> results = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            results.add(wild.get(1 + random.nextInt(3)).add(1));
            wild.duplicateForwards = random.nextInt(4) == 0;
            if (random.nextInt(8) == 0) {
                wild.lostForwards = 1;
            }
            if (random.nextInt(8) == 0) {
                wild.lateForwards = 1;
            }
            if (random.nextInt(100) == 0) {
                wild.partitioned.add(wild.leader().id);
                wild.run(ELECTION);
                wild.partitioned.clear();
            }
            wild.run(random.nextLong(4) * MS);
        }
        wild.lostForwards = 0;
        wild.lateForwards = 0;
        wild.until(() -> results.stream().allMatch(CompletableFuture::isDone));
        wild.run(ELECTION);

        assertThat(results).allMatch(result -> result.join() instanceof Outcome.Applied<Long>);
        assertThat(results.stream().map(CompletableFuture::join)).doesNotHaveDuplicates();
        assertThat(wild.all()).allMatch(one -> one.counter.sum == 300);
    }
}
