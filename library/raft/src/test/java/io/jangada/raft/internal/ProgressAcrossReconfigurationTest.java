package io.jangada.raft.internal;

import static io.jangada.raft.internal.MembershipTestSupport.acknowledgeAll;
import static io.jangada.raft.internal.MembershipTestSupport.commitIndex;
import static io.jangada.raft.internal.MembershipTestSupport.confirmRound;
import static io.jangada.raft.internal.MembershipTestSupport.tickTo;
import static io.jangada.raft.internal.TestServer.S1;
import static io.jangada.raft.internal.TestServer.S2;
import static io.jangada.raft.internal.TestServer.S3;
import static io.jangada.raft.internal.TestServer.S4;
import static io.jangada.raft.internal.TestServer.S5;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Entries;
import io.jangada.raft.Message;
import io.jangada.raft.Message.AppendEntries;
import io.jangada.raft.Message.Heartbeat;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("A leader's per-follower state when servers are added or removed")
class ProgressAcrossReconfigurationTest {

    private static TestServer leader(String members) {
        return TestServer.of(S1, MembersNotation.parse(members)).leadAndCommit();
    }

    /** Returns leader 3 of voters 3, 4 and 5. Adding a lower id shifts all positions. */
    private static TestServer leaderOfThree() {
        TestServer leader = TestServer.of(S3, MembersNotation.parse("3 4 5")).leadAndCommit();
        return leader.clearOutputs();
    }

    private static PeerStatus peer(TestServer leader, ServerId id) {
        return leader.raft().peers().stream()
                .filter(peer -> peer.peer().equals(id))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void keepsProgressWhenServerIsAdded() {
        TestServer leader = leaderOfThree().propose(1).persist().acknowledge(S5, 2);
        PeerStatus four = peer(leader, S4);
        PeerStatus five = peer(leader, S5);
        assertThat(five.matchIndex()).isEqualTo(2);

        leader.change(MembersNotation.parse("3 4 5 + 1"));

        assertThat(peer(leader, S4).matchIndex()).isEqualTo(four.matchIndex()).isOne();
        assertThat(peer(leader, S5).matchIndex()).isEqualTo(2);
        assertThat(peer(leader, S5).nextIndex()).isEqualTo(five.nextIndex() + 1);
        assertThat(leader.sentTo(S5, AppendEntries.class).getLast().prevLogIndex()).isEqualTo(2);
    }

    @Test
    void keepsProgressWhenServerIsRemoved() {
        TestServer leader = TestServer.of(S3, MembersNotation.parse("1 2 3 4 5")).leadAndCommit();
        leader.propose(1).persist().acknowledge(S4, 2).acknowledge(S5, 2);
        assertThat(commitIndex(leader)).isEqualTo(2);

        leader.change(MembersNotation.parse("2 3 4 5"));

        assertThat(peer(leader, S2).matchIndex()).isOne();
        assertThat(peer(leader, S4).matchIndex()).isEqualTo(2);
        assertThat(peer(leader, S5).matchIndex()).isEqualTo(2);
    }

    @Test
    void keepsAcknowledgedReadRounds() {
        TestServer leader = TestServer.of(S3, MembersNotation.parse("1 2 3 4 5")).leadAndCommit();
        leader.step(new Input.Read(9));
        confirmRound(leader, leader.last(S5, Heartbeat.class).round(), S5);

        leader.change(MembersNotation.parse("2 3 4 5"));
        confirmRound(leader, leader.last(S4, Heartbeat.class).round(), S4);

        assertThat(leader.outputs(Output.ReadReady.class)).as("3, 4, 5").hasSize(1);
    }

    @Test
    void keepsLastResponseTimes() {
        TestServer leader = tickTo(leaderOfThree(), 0);
        confirmRound(tickTo(leader, 900), 0, S5);

        leader.change(MembersNotation.parse("3 4 5 + 1 2"));

        assertThat(tickTo(leader, 1800).role()).as("3 and 5").isEqualTo(Standing.LEADER);
        assertThat(peer(leader, S4).heard()).isFalse();
        assertThat(peer(leader, S5).heard()).isTrue();
        assertThat(tickTo(leader, 1900).role()).isEqualTo(Standing.FOLLOWER);
    }

    @Test
    void keepsLastProgressTimes() {
        TestServer leader = tickTo(leaderOfThree(), 0);
        confirmRound(tickTo(leader, 600), 0, S4, S5);
        leader.propose(1).persist().change(MembersNotation.parse("3 4 5 + 1 2")).clearOutputs();

        tickTo(leader, 1100);

        assertThat(leader.role()).isEqualTo(Standing.LEADER);
        assertThat(peer(leader, S5).probing()).as("sent 500 ms ago").isFalse();
    }

    @Test
    void probesNewServerFromEndOfLog() {
        TestServer leader = leaderOfThree();

        leader.change(MembersNotation.parse("3 4 5 + 1"));

        assertThat(peer(leader, S1)).isEqualTo(new PeerStatus(S1, 0, 3, true, true, false, 0));
        assertThat(leader.sentTo(S1, AppendEntries.class))
                .containsExactly(new AppendEntries(1, 2, 1, 1, Entries.none(3)));
        leader.receive(S1, new Message.AppendRejected(1, 2, 0, 0));
        assertThat(leader.last(S1, AppendEntries.class).entries().count()).isEqualTo(2);
    }

    @Test
    void ignoresRemovedServer() {
        TestServer leader = leader("1 2 3").change(MembersNotation.parse("1 2")).persist();
        leader.step(new Input.Read(9)).clearOutputs();

        leader.acknowledge(S3, 2);
        confirmRound(leader, 1, S3);
        leader.receive(S3, new Message.AppendRejected(1, 1, 0, 0)).step(new Input.Lost(S3));

        assertThat(commitIndex(leader)).isOne();
        assertThat(leader.outputs()).isEmpty();
    }

    @Test
    void readdedServerStartsWithoutProgress() {
        TestServer leader = leader("1 2 3").propose(1).persist();
        acknowledgeAll(leader, 2, S2, S3).change(MembersNotation.parse("1 2")).persist();
        acknowledgeAll(leader, 3, S2).change(MembersNotation.parse("1 2 + 3"));

        assertThat(peer(leader, S3).matchIndex()).isZero();
        assertThat(peer(leader, S3).probing()).isTrue();
    }
}
