package io.jangada.node.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.jangada.node.OpenSessionOutcome;
import io.jangada.node.Outcome;
import io.jangada.node.session.RequestId;
import io.jangada.node.session.RequestTracker;
import io.jangada.node.session.ResultCodec;
import io.jangada.node.support.DurableClusterTestBase;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A durable state machine learns which results reach no proposer, and can end a batch. */
class DurableResultsTest extends DurableClusterTestBase {
    @Test
    void releasesOnlyTheResultOfACancelledProposal() {
        add(1);
        VirtualMember leader = world.leader();
        CompletableFuture<Outcome<Long>> abandoned = leader.add(10);
        world.until(
                () -> leader.member.status().lastLogIndex() > leader.member.status().commitIndex());
        abandoned.cancel(false);
        add(1);

        assertThat(leader.machine.released).containsExactly(11L);
    }

    @Test
    void releasesTheResultOfASessionRequestOnTheOtherMembers() {
        world.codec = ResultCodec.ofLong();
        for (VirtualMember one : List.copyOf(world.all())) {
            world.restart(one);
        }
        VirtualMember leader = world.leader();
        OpenSessionOutcome opened = world.await(leader.member.openSession(Duration.ofHours(1)));
        RequestId request =
                requireNonNull(
                        new RequestTracker(((OpenSessionOutcome.Opened) opened).id()).tryBegin());
        world.await(leader.member.propose(request, Bytes.utf8("5")));
        VirtualMember follower = world.follower();
        awaitSum(follower, 5);

        assertThat(leader.machine.released).isEmpty();
        assertThat(follower.machine.released).containsExactly(5L);
    }

    @Test
    void endsABatchWhenTheMachineCallsItFull() {
        VirtualMember leader = world.leader();
        leader.machine.batchCommandsMax = 2;
        List<CompletableFuture<Outcome<Long>>> proposals =
                Stream.generate(() -> leader.add(1)).limit(9).toList();

        assertThat(proposals).allMatch(one -> world.await(one) instanceof Outcome.Applied);
        assertThat(leader.machine.largestBatch).isEqualTo(2);
    }
}
