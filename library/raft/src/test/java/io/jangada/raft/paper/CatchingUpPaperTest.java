package io.jangada.raft.paper;

import static io.jangada.raft.internal.MembershipTestSupport.appendedConfigurations;
import static io.jangada.raft.internal.MembershipTestSupport.change;
import static io.jangada.raft.internal.MembershipTestSupport.leader;
import static io.jangada.raft.internal.MembershipTestSupport.refusal;
import static io.jangada.raft.internal.MembershipTestSupport.tickTo;
import static io.jangada.raft.internal.TestServer.S1;
import static io.jangada.raft.internal.TestServer.S2;
import static io.jangada.raft.internal.TestServer.S3;
import static io.jangada.raft.internal.TestServer.S4;
import static io.jangada.raft.internal.TestServer.S5;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Message.HeartbeatReply;
import io.jangada.raft.Refusal;
import io.jangada.raft.Standing;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.MembersNotation;
import io.jangada.raft.internal.Output;
import io.jangada.raft.internal.TestServer;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

@DisplayName("A learner must catch up before it gets a vote: Raft thesis §4.2.1")
class CatchingUpPaperTest {

    @Nested
    class ManualPromotion {
        /** Returns a leader at time 0 whose learner 4 has not responded yet. */
        private static TestServer withLearner() {
            TestServer leader = tickTo(TestServer.of(S1, MembersNotation.parse("1 2 3 + 4")), 0);
            leader.lead().persist().acknowledge(S2, 1);
            return leader.clearOutputs();
        }

        private static void assertPromotionRejected(TestServer leader) {
            assertThat(refusal(change(leader.clearOutputs(), "1 2 3 4")))
                    .isEqualTo(Refusal.NOT_CAUGHT_UP);
        }

        private static void assertPromotionAccepted(TestServer leader) {
            assertThat(appendedConfigurations(change(leader.clearOutputs(), "1 2 3 4"))).hasSize(1);
        }

        @Test
        void rejectsUnknownServer() {
            assertPromotionRejected(leader("1 2 3"));
        }

        @Test
        void rejectsLearnerThatNeverResponded() {
            assertPromotionRejected(withLearner());
        }

        @Test
        void rejectsLearnerInItsFirstRound() {
            assertPromotionRejected(withLearner().acknowledge(S4, 0));
        }

        @Test
        void acceptsLearnerAfterShortRound() {
            TestServer leader = withLearner().acknowledge(S4, 0);
            tickTo(leader, 999).acknowledge(S2, 1).acknowledge(S4, 1);

            assertPromotionAccepted(leader);
        }

        @Test
        void rejectsLearnerWhoseRoundTookAnElectionTimeout() {
            TestServer leader = withLearner().acknowledge(S4, 0);
            tickTo(leader, 600).acknowledge(S2, 1);
            tickTo(leader, 1000).acknowledge(S4, 1);

            assertPromotionRejected(leader);
        }

        @Test
        void acceptsLearnerOnceALaterRoundIsShort() {
            TestServer leader = withLearner().acknowledge(S4, 0);
            tickTo(leader, 600).acknowledge(S2, 1);
            tickTo(leader, 1000).acknowledge(S4, 1);
            tickTo(leader, 1100).acknowledge(S4, 1);

            assertPromotionAccepted(leader);
        }

        @Test
        void roundTargetsLastIndexAtItsStart() {
            TestServer leader = withLearner().acknowledge(S4, 0);
            leader.propose(1).persist().acknowledge(S2, 2).acknowledge(S4, 1);
            assertPromotionAccepted(leader);

            leader = withLearner().propose(1).persist().acknowledge(S2, 2).acknowledge(S4, 0);
            leader.acknowledge(S4, 1);
            assertPromotionRejected(leader);
        }

        @Test
        void rejectsLearnerWhoseCurrentRoundIsTooLong() {
            TestServer leader = withLearner().acknowledge(S4, 1).acknowledge(S4, 1);
            leader.propose(1).persist().acknowledge(S2, 2).acknowledge(S4, 1);
            tickTo(leader, 999).acknowledge(S2, 2).acknowledge(S3, 2);
            tickTo(leader, 1000);

            assertPromotionRejected(leader);
        }

        @Test
        void rejectsLearnerThatWentSilentAfterCatchingUp() {
            TestServer leader = withLearner().acknowledge(S4, 1).acknowledge(S4, 1);
            tickTo(leader, 600).acknowledge(S2, 1).acknowledge(S3, 1);
            leader.propose(1).persist().acknowledge(S2, 2);
            tickTo(leader, 1000);

            assertPromotionRejected(leader);
        }

        @Test
        void anIdleLearnerThatAnswersHeartbeatsStaysCaughtUp() {
            TestServer leader = withLearner().acknowledge(S4, 1).acknowledge(S4, 1);
            for (int now = 100; now <= 3000; now += 100) {
                tickTo(leader, now).receive(S2, new HeartbeatReply(1, 0, 1));
                leader.receive(S4, new HeartbeatReply(1, 0, 1));
            }

            assertThat(leader.raft().peers().getLast().caughtUp()).isTrue();
            assertPromotionAccepted(leader);
        }

        @Test
        void existingVotersNeedNotCatchUp() {
            assertThat(appendedConfigurations(change(leader("1 2 3 + 4"), "1 2"))).hasSize(1);
            assertThat(appendedConfigurations(change(leader("1 2 3"), "1 2 3"))).hasSize(1);
        }

        @Test
        void demotedVoterMustCatchUpAgain() {
            TestServer leader = change(leader("1 2 3"), "1 2 + 3").persist();
            leader.acknowledge(S2, 2).clearOutputs();
            assertThat(refusal(change(leader, "1 2 3"))).isEqualTo(Refusal.NOT_CAUGHT_UP);

            leader.acknowledge(S3, 2).acknowledge(S3, 2).clearOutputs();

            assertThat(appendedConfigurations(change(leader, "1 2 3"))).hasSize(1);
        }
    }

    @Nested
    class AutomaticPromotion {
        private static TestServer withJoining() {
            TestServer leader =
                    TestServer.of(S1, MembersNotation.parse("1 2 3 + 4* 5*")).lead().persist();
            return leader.acknowledge(S2, 1).clearOutputs();
        }

        @Test
        void promotesOnlyAfterCatchingUp() {
            TestServer leader = withJoining().acknowledge(S4, 0);
            assertThat(appendedConfigurations(leader)).isEmpty();

            leader.acknowledge(S4, 1);

            assertThat(appendedConfigurations(leader))
                    .containsExactly(MembersNotation.parse("1 2 3 4 + 5*"));
            assertThat(leader.members()).isEqualTo(MembersNotation.parse("1 2 3 4 + 5*"));
        }

        @Test
        void waitsUntilPreviousPromotionIsCommitted() {
            TestServer leader = withJoining().acknowledge(S4, 0).acknowledge(S5, 0);
            leader.acknowledge(S5, 1).acknowledge(S4, 1).persist();
            assertThat(appendedConfigurations(leader))
                    .containsExactly(MembersNotation.parse("1 2 3 5 + 4*"));

            leader.acknowledge(S2, 2);
            assertThat(appendedConfigurations(leader)).as("two of four").hasSize(1);
            leader.acknowledge(S3, 2);

            assertThat(appendedConfigurations(leader))
                    .hasSize(2)
                    .contains(MembersNotation.parse("1 2 3 4 5"));
        }

        @Test
        void waitsUntilTheLeaderHasCommittedAnEntryOfItsTerm() {
            TestServer leader =
                    TestServer.of(S1, MembersNotation.parse("1 2 3 + 4*")).lead().persist();
            leader.clearOutputs().acknowledge(S4, 1).acknowledge(S4, 1);
            assertThat(appendedConfigurations(leader)).isEmpty();

            leader.acknowledge(S2, 1);

            assertThat(appendedConfigurations(leader))
                    .containsExactly(MembersNotation.parse("1 2 3 4"));
        }

        @Test
        void waitsDuringLeadershipTransfer() {
            TestServer leader = withJoining().step(new Input.Transfer(9, S2)).clearOutputs();
            leader.acknowledge(S4, 1).acknowledge(S4, 1);
            assertThat(appendedConfigurations(leader)).isEmpty();

            leader.step(new Input.ElectionElapsed());

            assertThat(leader.role()).isEqualTo(Standing.LEADER);
            assertThat(appendedConfigurations(leader))
                    .containsExactly(MembersNotation.parse("1 2 3 4 + 5*"));
        }

        @Test
        void promotesAfterTheAddingChangeHasEnded() {
            TestServer leader = change(leader("1 2 3"), "1 2 3 + 4*").persist();
            leader.acknowledge(S2, 2).acknowledge(S4, 0).acknowledge(S4, 2).persist();
            leader.acknowledge(S2, 3).acknowledge(S3, 3);

            assertThat(leader.outputs(Output.ChangeEnded.class))
                    .containsExactly(new Output.ChangeEnded(7, true));
            assertThat(leader.members()).isEqualTo(MembersNotation.parse("1 2 3 4"));
            assertThat(leader.status().commitIndex()).isEqualTo(3);
        }

        @Test
        void promotesOneLearnerAtATime() {
            TestServer leader =
                    TestServer.of(S1, MembersNotation.parse("1 2 3 + 4* 5*")).lead().persist();
            leader.acknowledge(S4, 1).acknowledge(S5, 1).acknowledge(S4, 1).acknowledge(S5, 1);
            leader.clearOutputs().acknowledge(S2, 1);

            assertThat(appendedConfigurations(leader))
                    .containsExactly(MembersNotation.parse("1 2 3 4 + 5*"));
        }

        @Test
        void doesNotPromotePlainLearnerBesideJoiningOne() {
            TestServer leader =
                    TestServer.of(S1, MembersNotation.parse("1 2 3 + 4 5*")).lead().persist();
            leader.acknowledge(S2, 1).clearOutputs().acknowledge(S4, 1).acknowledge(S4, 1);

            assertThat(appendedConfigurations(leader)).isEmpty();
        }

        @Test
        void aPlainLearnerIsNotPromoted() {
            TestServer leader = leader("1 2 3 + 4");

            leader.acknowledge(S4, 1).step(new Input.HeartbeatDue());

            assertThat(appendedConfigurations(leader)).isEmpty();
        }
    }
}
