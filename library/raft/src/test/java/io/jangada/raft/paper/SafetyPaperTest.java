package io.jangada.raft.paper;

import static io.jangada.raft.internal.TestServer.S1;
import static io.jangada.raft.internal.TestServer.S2;
import static io.jangada.raft.internal.TestServer.S3;
import static io.jangada.raft.internal.TestServer.entries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.Malformed;
import io.jangada.raft.Message;
import io.jangada.raft.Message.AppendAccepted;
import io.jangada.raft.Message.AppendEntries;
import io.jangada.raft.Message.AppendRejected;
import io.jangada.raft.Message.Heartbeat;
import io.jangada.raft.Message.RequestVote;
import io.jangada.raft.Message.RequestVoteReply;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.Probes;
import io.jangada.raft.internal.Raft;
import io.jangada.raft.internal.TestServer;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** Tests the safety properties and figures of the Raft paper. */
@DisplayName("Safety: Raft paper §5.4, figures 3, 7 and 8; Raft thesis §3.6")
class SafetyPaperTest {
    /** Figure 7: the leader's log, then the followers a to f. */
    private static final long[] LEADER = {1, 1, 1, 4, 4, 5, 5, 6, 6, 6};

    private static final long[][] FOLLOWERS = {
        {1, 1, 1, 4, 4, 5, 5, 6, 6},
        {1, 1, 1, 4},
        {1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6},
        {1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7},
        {1, 1, 1, 4, 4, 4, 4},
        {1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3},
    };

    private static RequestVote requestVote(long term, long... log) {
        long lastTerm = log[log.length - 1];
        return new RequestVote(term, log.length, lastTerm, false);
    }

    /**
     * How many of the seven servers of figure 7, including the candidate, would vote for this log.
     */
    private static int votes(long... candidate) {
        int votes = vote(candidate, LEADER);
        for (long[] log : FOLLOWERS) {
            votes += vote(candidate, log);
        }
        return votes;
    }

    /**
     * A voter with an equal log stands for the candidate itself, and grants the vote just the same.
     */
    private static int vote(long[] candidate, long[] log) {
        TestServer voter = TestServer.of(7, 7, log).expireStickiness();
        voter.receive(S2, requestVote(8, candidate)).persist();
        return voter.only(RequestVoteReply.class).granted() ? 1 : 0;
    }

    // Figure 7, W17.

    @Test
    void inFigure7OnlyTheLeaderAndACDCanBeElected() {
        assertThat(votes(LEADER)).isEqualTo(5);
        assertThat(votes(FOLLOWERS[0])).isEqualTo(4);
        assertThat(votes(FOLLOWERS[1])).isEqualTo(2);
        assertThat(votes(FOLLOWERS[2])).isEqualTo(6);
        assertThat(votes(FOLLOWERS[3])).isEqualTo(7);
        assertThat(votes(FOLLOWERS[4])).isEqualTo(3);
        assertThat(votes(FOLLOWERS[5])).isEqualTo(1);
    }

    /**
     * The first index that the leader of figure 7, in term 8, must send to a follower with this
     * log.
     */
    private static long firstEntryNeeded(long... log) {
        TestServer leader = TestServer.of(7, 7, LEADER).lead().persist();
        TestServer follower = TestServer.of(7, 8, log).follow(S2, 8);
        AppendEntries append = leader.sentTo(S2, AppendEntries.class).getFirst();
        while (true) {
            leader.clearOutputs();
            follower.clearOutputs().receive(S2, append).persist();
            if (follower.sent(AppendRejected.class).isEmpty()) {
                return append.prevLogIndex() + 1;
            }
            leader.receive(S2, follower.only(AppendRejected.class));
            append = leader.last(S2, AppendEntries.class);
        }
    }

    @Test
    void inFigure7EachFollowerIsBroughtBackToTheLastEntryThatAgrees() {
        long[] needed = new long[FOLLOWERS.length];

        for (int i = 0; i < needed.length; i++) {
            needed[i] = firstEntryNeeded(FOLLOWERS[i]);
        }

        assertThat(needed).containsExactly(10, 5, 11, 11, 6, 4);
    }

    @Test
    void inFigure7ALeaderMakesEveryFollowersLogLikeItsOwn() {
        for (long[] log : FOLLOWERS) {
            TestServer leader = TestServer.of(7, 7, LEADER).lead().persist();
            TestServer follower = TestServer.of(7, 8, log).follow(S2, 8);

            exchangeMessages(leader, follower);

            assertThat(follower.durableLog().last()).isEqualTo(11);
            for (long index = 1; index <= 11; index++) {
                assertThat(follower.durableLog().term(index))
                        .isEqualTo(leader.durableLog().term(index));
            }
        }
    }

    /**
     * Exchanges messages between the leader S1 and a follower acting as S2, until neither sends any
     * more.
     */
    private static void exchangeMessages(TestServer leader, TestServer follower) {
        List<Message> toFollower = leader.sentTo(S2);
        while (!toFollower.isEmpty()) {
            leader.clearOutputs();
            follower.clearOutputs();
            toFollower.forEach(message -> follower.receive(S2, message));
            follower.persist();
            follower.sent().forEach(message -> leader.receive(S2, message));
            toFollower = leader.sentTo(S2);
        }
    }

    // Figure 8.

    @Test
    void inFigure8AnOldTermsEntryOnAMajorityCanStillBeOverwritten() {
        TestServer s1 = TestServer.of(5, 3, 1, 2).lead().persist();
        s1.acknowledge(S2, 2).acknowledge(S3, 2);
        assertThat(s1.status().commitIndex()).isLessThan(2);

        TestServer s2 = TestServer.of(5, 4, 1, 2).expireStickiness();
        s2.receive(S3, requestVote(5, 1, 3)).persist();
        s2.receive(S3, new AppendEntries(5, 1, 1, 0, entries(2, 3))).persist();

        assertThat(s2.sent(RequestVoteReply.class)).allMatch(RequestVoteReply::granted);
        assertThat(s2.durableLog()).isEqualTo(entries(1, 1, 3));
    }

    @Test
    void inFigure8OnceAnEntryOfTheNewTermIsOnAMajorityTheOldLogCannotWin() {
        TestServer s2 = TestServer.of(5, 4, 1, 2, 4).expireStickiness();

        s2.receive(S3, requestVote(5, 1, 3)).persist();

        assertThat(s2.only(RequestVoteReply.class).granted()).isFalse();
    }

    // Leader Completeness and State Machine Safety, Raft paper §5.4.3.

    @Test
    void aVoterOfTheMajorityThatStoredACommittedEntryRefusesALogWithoutIt() {
        TestServer leader = TestServer.of(3).leadAndCommit();
        leader.propose(8).persist().acknowledge(S2, 2);
        assertThat(leader.status().commitIndex()).isEqualTo(2);

        leader.step(new Input.QuorumSilent()).expireStickiness().clearOutputs();
        leader.receive(S3, new RequestVote(2, 1, 1, false)).persist();

        assertThat(leader.only(RequestVoteReply.class).granted()).isFalse();
    }

    // W6: a committed entry is never truncated, so such an append proves a bug.
    @Test
    void anAppendThatWouldReplaceACommittedEntryStopsTheServer() {
        TestServer server = TestServer.of(3).follow(S2, 1);
        server.receive(S2, new AppendEntries(1, 0, 0, 2, entries(1, 1, 1))).persist();

        assertThatThrownBy(() -> server.receive(S3, new AppendEntries(2, 0, 0, 0, entries(1, 2))))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void uncommittedEntriesOfAnOldLeaderMayBeReplaced() {
        TestServer old = TestServer.of(3).leadAndCommit();
        old.propose(8, 8).persist();

        old.receive(S3, new AppendEntries(2, 1, 1, 1, entries(2, 2))).persist();

        assertThat(old.durableLog().last()).isEqualTo(2);
        assertThat(old.durableLog().term(2)).isEqualTo(2);
        assertThat(old.status().commitIndex()).isEqualTo(1);
    }

    @Test
    void twoLeadersOfOneTermAreABugAndStopTheServer() {
        TestServer leader = TestServer.of(3).leadAndCommit();

        assertThatThrownBy(() -> leader.receive(S2, new Heartbeat(1, 0, 0, 1)))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void applyingMoreThanIsCommittedIsABugAndStopsTheServer() {
        TestServer leader = TestServer.of(3).leadAndCommit();

        assertThatThrownBy(() -> leader.step(new Input.Applied(2)))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void logMatchingTwoLogsWithTheSameEntryAgreeOnAllBeforeIt() {
        TestServer leader = TestServer.of(3, 4, 1, 1, 4).lead().persist();
        TestServer follower = TestServer.of(3, 5, 1, 1, 2, 3).follow(S2, 5);

        exchangeMessages(leader, follower);

        assertThat(terms(follower)).isEqualTo(terms(leader));
    }

    private static List<Long> terms(TestServer server) {
        List<Long> terms = new ArrayList<>();
        for (long index = 1; index <= server.log().last(); index++) {
            terms.add(server.log().term(index));
        }
        return terms;
    }

    // Duplicated and late messages, Raft paper §5.5.

    @Test
    void repeatedAppendsHaveNoFurtherEffect() {
        TestServer server = TestServer.of(3).follow(S2, 1);
        AppendEntries append = new AppendEntries(1, 0, 0, 1, entries(1, 1, 1));

        server.receive(S2, append).persist();
        Raft once = server.raft().copy();
        server.receive(S2, append).persist();

        assertThat(server.raft()).isEqualTo(once);
        assertThat(server.sent(AppendAccepted.class)).allMatch(reply -> reply.matchIndex() == 2);
    }

    @Test
    void aCopyIsIndependentOfTheOriginal() {
        TestServer server = TestServer.of(3).follow(S2, 1);
        Raft copy = server.raft().copy();

        server.receive(S2, new AppendEntries(1, 0, 0, 1, entries(1, 1, 1)));

        assertThat(copy).isNotEqualTo(server.raft());
        assertThat(copy.status().lastLogIndex()).isZero();
    }

    @Test
    void theEncodingContainsTheWholeState() throws Malformed {
        TestServer leader = TestServer.of(3, 2, 1, 2).leadAndCommit();
        leader.propose(8).step(new Input.Read(3)).acknowledge(S3, 4);

        Raft decoded =
                Raft.decode(
                        leader.raft().encode(),
                        TestServer.SETTINGS,
                        TestServer.SHORTEST,
                        Probes.NONE);

        assertThat(decoded).isEqualTo(leader.raft()).hasSameHashCodeAs(leader.raft());
        assertThat(decoded.encode()).isEqualTo(leader.raft().encode());
        assertThat(decoded.status()).isEqualTo(leader.status());
        assertThat(decoded.status().leader()).isEqualTo(S1);
    }
}
