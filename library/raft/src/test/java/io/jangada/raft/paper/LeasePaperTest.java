package io.jangada.raft.paper;

import static io.jangada.raft.internal.MembershipTestSupport.acknowledgeAll;
import static io.jangada.raft.internal.MembershipTestSupport.confirmRound;
import static io.jangada.raft.internal.MembershipTestSupport.tickTo;
import static io.jangada.raft.internal.TestServer.S1;
import static io.jangada.raft.internal.TestServer.S2;
import static io.jangada.raft.internal.TestServer.S3;
import static io.jangada.raft.internal.TestServer.S4;
import static io.jangada.raft.internal.TestServer.S5;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.raft.Message.Heartbeat;
import io.jangada.raft.Message.PreVote;
import io.jangada.raft.Message.PreVoteReply;
import io.jangada.raft.Message.ReadIndex;
import io.jangada.raft.Message.RequestVote;
import io.jangada.raft.Message.RequestVoteReply;
import io.jangada.raft.Message.TimeoutNow;
import io.jangada.raft.Standing;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.MembersNotation;
import io.jangada.raft.internal.Output;
import io.jangada.raft.internal.Probes;
import io.jangada.raft.internal.Raft;
import io.jangada.raft.internal.TestServer;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Tests lease reads. Times are in milliseconds: the minimum election timeout is 1000, so a lease
 * lasts 900.
 */
@DisplayName("Reads by lease: Raft thesis §6.4.1")
class LeasePaperTest {
    private static TestServer leader(String members) {
        return tickTo(TestServer.of(S1, MembersNotation.parse(members)), 0).leadAndCommit();
    }

    private static boolean isServed(TestServer server) {
        server.clearOutputs().step(new Input.Read(9, true));
        return !server.outputs(Output.ReadReady.class).isEmpty();
    }

    /**
     * Issues a read that the lease cannot serve, and returns the number of the round that it
     * starts.
     */
    private static long startRound(TestServer leader) {
        assertThat(isServed(leader)).isFalse();
        return leader.last(S2, Heartbeat.class).round();
    }

    private static TestServer withALease(String members) {
        TestServer leader = leader(members);
        confirmRound(leader, startRound(leader), S2, S3);
        return leader.clearOutputs();
    }

    @Test
    void theFirstReadNeedsARoundAndLaterOnesDoNot() {
        TestServer leader = leader("1 2 3");

        confirmRound(leader, startRound(leader), S2);

        assertThat(leader.outputs(Output.ReadReady.class))
                .containsExactly(new Output.ReadReady(9, 1));
        assertThat(isServed(leader)).isTrue();
        assertThat(leader.sent()).isEmpty();
        assertThat(leader.outputs(Output.ReadReady.class))
                .containsExactly(new Output.ReadReady(9, 1));
    }

    @Test
    void leaseIsCountedFromTheStartOfTheRound() {
        TestServer leader = leader("1 2 3");
        long round = startRound(leader);

        confirmRound(tickTo(leader, 800), round, S2);

        assertThat(isServed(tickTo(leader, 899))).isTrue();
        assertThat(isServed(tickTo(leader, 900))).isFalse();
    }

    @Test
    void lateResponseToEarlierRoundDoesNotExtendLease() {
        TestServer leader = leader("1 2 3");
        long first = startRound(leader);
        confirmRound(tickTo(leader, 500), first, S2);

        confirmRound(tickTo(leader, 890), first, S3);

        assertThat(isServed(tickTo(leader, 900))).isFalse();
    }

    @Test
    void onlyConfirmedRoundsExtendLease() {
        TestServer leader = leader("1 2 3");
        long first = startRound(leader);
        startRound(tickTo(leader, 100));
        startRound(tickTo(leader, 200));

        confirmRound(tickTo(leader, 300), first, S2);
        assertThat(isServed(tickTo(leader, 899))).isTrue();
        assertThat(isServed(tickTo(leader, 900))).isFalse();

        confirmRound(leader, first + 1, S2);
        assertThat(isServed(tickTo(leader, 999))).isTrue();
        assertThat(isServed(tickTo(leader, 1000))).isFalse();
    }

    @Test
    void onlyLeaseReadsUseTheLease() {
        TestServer leader = withALease("1 2 3").step(new Input.Read(9));

        assertThat(leader.outputs(Output.ReadReady.class)).isEmpty();
    }

    @Test
    void usedLeaseIsRenewedByNextHeartbeat() {
        TestServer leader = withALease("1 2 3");
        leader.step(new Input.HeartbeatDue());
        long round = leader.last(S2, Heartbeat.class).round();
        assertThat(isServed(tickTo(leader, 600))).isTrue();

        leader.step(new Input.HeartbeatDue());

        assertThat(leader.last(S2, Heartbeat.class).round()).isEqualTo(round + 1);
        confirmRound(leader, round + 1, S2);
        leader.step(new Input.HeartbeatDue());
        assertThat(leader.last(S2, Heartbeat.class).round()).as("unused").isEqualTo(round + 1);
        assertThat(isServed(tickTo(leader, 1499))).isTrue();
        assertThat(isServed(tickTo(leader, 1500))).isFalse();
    }

    @Test
    void atMostFourUnconfirmedRoundsAreStarted() {
        TestServer leader = withALease("1 2 3");
        long round = 0;
        for (int beat = 1; beat <= 8; beat++) {
            assertThat(isServed(leader)).isTrue();
            leader.step(new Input.HeartbeatDue());
            round = leader.last(S2, Heartbeat.class).round();
        }

        assertThat(round).isEqualTo(5);
    }

    // W14: the leader does not yet know how far the entries of earlier terms are committed.
    @Test
    void leaderWithoutCommitInItsTermHasNoLease() {
        TestServer leader = tickTo(TestServer.of(S1, MembersNotation.parse("1 2 3")), 0).lead();
        leader.step(new Input.HeartbeatDue());
        confirmRound(leader, leader.last(S2, Heartbeat.class).round(), S2, S3);

        assertThat(isServed(leader)).isFalse();
    }

    @Test
    void leaseDoesNotCarryOverToANewTerm() {
        TestServer leader = withALease("1 2 3").receive(S2, new Heartbeat(2, 0, 0, 0)).persist();

        assertThat(isServed(leader.leadAndCommit())).isFalse();
    }

    // Known bug 54: a transfer bypasses the leader stickiness that the lease relies on.
    @Test
    void timeoutNowDisablesLeasesForTheRestOfTheTerm() {
        TestServer leader = withALease("1 2 3").propose(1).persist();
        leader.step(new Input.Transfer(1, S2));
        assertThat(leader.sent(TimeoutNow.class)).isEmpty();
        assertThat(isServed(leader)).as("S2 does not know yet").isTrue();

        leader.acknowledge(S2, 2);
        assertThat(leader.sent(TimeoutNow.class)).hasSize(1);
        for (int time = 0; time <= 1500; time += 500) {
            confirmRound(tickTo(leader, time), startRound(leader), S2, S3);
        }

        assertThat(leader.role()).isEqualTo(Standing.LEADER);
        assertThat(isServed(leader)).as("the TimeoutNow may arrive late").isFalse();
        leader.change(MembersNotation.parse("1 2 3 + 4")).persist();
        confirmRound(leader, startRound(leader), S2, S3);
        assertThat(isServed(leader)).isFalse();
    }

    // The new quorum may differ from the one that granted the lease.
    @Test
    void membershipChangeEndsLease() {
        TestServer leader = leader("1 2 3");
        long before = startRound(leader);
        confirmRound(leader, before, S2);
        long inFlight = before + 1;
        assertThat(isServed(leader)).isTrue();
        leader.step(new Input.HeartbeatDue());
        assertThat(leader.last(S2, Heartbeat.class).round()).isEqualTo(inFlight);

        leader.change(MembersNotation.parse("1 2 3 + 4")).persist();

        long after = startRound(leader);
        confirmRound(leader, inFlight, S2, S3);
        assertThat(isServed(leader)).as("by a round that was already in flight").isFalse();
        confirmRound(leader, after, S2);
        assertThat(isServed(leader)).isTrue();
    }

    // Known bug 56.
    @Test
    void aJointConfigurationNeedsBothMajorities() {
        TestServer leader = leader("1 2 3 + 4 5");
        acknowledgeAll(leader, 1, S4, S5, S4, S5).change(MembersNotation.parse("1 4 5")).persist();
        assertThat(leader.members().isJoint()).isTrue();

        long round = startRound(leader);
        confirmRound(leader, round, S4, S5);
        assertThat(isServed(leader)).as("the old one").isFalse();

        confirmRound(leader, round, S2);
        assertThat(isServed(leader)).isTrue();
    }

    // Known bug 49.
    @Test
    void learnersDoNotGrantALease() {
        TestServer leader = leader("1 2 3 + 4 5");

        confirmRound(leader, startRound(leader), S4, S5);

        assertThat(isServed(leader)).isFalse();
    }

    @Test
    void leaseStateSurvivesEncoding() throws Malformed {
        TestServer leader = leader("1 2 3");
        confirmRound(tickTo(leader, 7), startRound(leader), S2);
        leader.change(MembersNotation.parse("1 2 3 + 4")).persist();
        confirmRound(tickTo(leader, 11), startRound(leader), S2);
        assertThat(isServed(leader)).isTrue();
        leader.step(new Input.Read(10));

        Bytes state = leader.raft().encode();

        assertThat(
                        Raft.decode(state, TestServer.SETTINGS, TestServer.SHORTEST, Probes.NONE)
                                .encode())
                .isEqualTo(state);
    }

    @Test
    void followerUsesReadIndexForLeaseRead() {
        TestServer follower = TestServer.of(3).follow(S2, 1);

        assertThat(isServed(follower)).isFalse();
        assertThat(follower.sentTo(S2, ReadIndex.class)).hasSize(1);
    }

    // The leader stickiness that leases rely on. Known bug 55: applying it only to pre-votes is not
    // enough.

    // Known bug 55: loyalty in pre-votes alone is not enough.
    @Test
    void voterThatGrantedPreVoteRejectsVoteAfterHearingFromLeader() {
        TestServer voter = TestServer.of(3).follow(S2, 1).expireStickiness();
        voter.receive(S3, new PreVote(2, 0, 0));
        assertThat(voter.only(PreVoteReply.class).granted()).isTrue();

        voter.receive(S2, new Heartbeat(1, 0, 0, 1));
        voter.receive(S3, new RequestVote(2, 0, 0, false)).persist();

        assertThat(voter.only(RequestVoteReply.class).granted()).isFalse();
        assertThat(voter.term()).isOne();
    }

    @Test
    void restartedServerRejectsVotesForOneElectionTimeout() {
        TestServer voter = tickTo(TestServer.of(3).follow(S2, 1).crash(), 0);

        tickTo(voter, 999).receive(S3, new RequestVote(2, 0, 0, false)).persist();
        assertThat(voter.only(RequestVoteReply.class).granted()).isFalse();

        tickTo(voter.clearOutputs(), 1000).receive(S3, new RequestVote(2, 0, 0, false)).persist();
        assertThat(voter.last(S3, RequestVoteReply.class).granted()).isTrue();
    }
}
