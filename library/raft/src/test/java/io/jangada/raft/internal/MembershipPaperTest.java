package io.jangada.raft.internal;

import static io.jangada.raft.internal.MembershipTestSupport.appendedConfigurations;
import static io.jangada.raft.internal.MembershipTestSupport.change;
import static io.jangada.raft.internal.MembershipTestSupport.leader;
import static io.jangada.raft.internal.MembershipTestSupport.refusal;
import static io.jangada.raft.internal.TestServer.S2;
import static io.jangada.raft.internal.TestServer.S3;
import static io.jangada.raft.internal.TestServer.S4;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.Message.AppendEntries;
import io.jangada.raft.Message.Heartbeat;
import io.jangada.raft.Refusal;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.TreeSet;

/** Tests how a leader accepts, rejects and carries out membership changes. */
@DisplayName(
        "Which membership changes a leader accepts, and how it makes them: Raft thesis §4.1–4.3")
class MembershipPaperTest {
    @Nested
    class AnAcceptedChange {
        @Test
        void takesEffectAtTheLeaderWhenAppended() {
            TestServer leader = change(leader("1 2 3 + 4"), "1 2 3 4");

            Members next = MembersNotation.parse("1 2 3 4");
            assertThat(appendedConfigurations(leader)).containsExactly(next);
            assertThat(leader.members()).isEqualTo(next);
            assertThat(leader.outputs(Output.Reconfigured.class))
                    .containsExactly(new Output.Reconfigured(next));
            assertThat(leader.status().commitIndex()).isEqualTo(1);
            assertThat(leader.outputs(Output.ChangeEnded.class)).isEmpty();
        }

        @Test
        void isSizedByItsEncodingAndReplicated() {
            TestServer leader = change(leader("1 2 3 + 4"), "1 2 3 4");

            Members next = MembersNotation.parse("1 2 3 4");
            assertThat(leader.log().size(2)).isEqualTo(Codec.encode(next).size());
            assertThat(leader.last(S2, AppendEntries.class).entries().configurations())
                    .containsValue(next);
        }

        @Test
        void isCommittedByAMajorityOfTheNewConfiguration() {
            TestServer leader = change(leader("1 2 3 + 4"), "1 2 3 4").persist();

            leader.acknowledge(S2, 2);
            assertThat(leader.status().commitIndex()).as("two of four").isEqualTo(1);
            leader.acknowledge(S4, 2);
            assertThat(leader.status().commitIndex()).as("three of four").isEqualTo(2);
        }

        @Test
        void needsASmallerMajorityAfterARemoval() {
            TestServer leader = change(leader("1 2"), "1");
            assertThat(leader.status().commitIndex()).as("not yet durable").isEqualTo(1);

            leader.persist();

            assertThat(leader.status().commitIndex()).isEqualTo(2);
        }

        @Test
        void isReportedOnceCommitted() {
            TestServer leader = change(leader("1 2 3 + 4"), "1 2 3 4").persist();
            leader.acknowledge(S2, 2);
            assertThat(leader.outputs(Output.ChangeEnded.class)).isEmpty();

            leader.acknowledge(S3, 2).acknowledge(S4, 2).step(new Input.HeartbeatDue());

            assertThat(leader.outputs(Output.ChangeEnded.class))
                    .containsExactly(new Output.ChangeEnded(7, true));
        }

        @Test
        void hasUnknownOutcomeIfTheLeaderIsDeposed() {
            TestServer leader = change(leader("1 2 3 + 4"), "1 2 3 4").persist();

            leader.receive(S2, new Heartbeat(2, 0, 0, 1));

            assertThat(leader.outputs(Output.ChangeEnded.class))
                    .containsExactly(new Output.ChangeEnded(7, false));
            assertThat(leader.members())
                    .as("the configuration is still in the log")
                    .isEqualTo(MembersNotation.parse("1 2 3 4"));
        }

        @Test
        void mayChangeOnlyAddresses() {
            TestServer leader = leader("1 2 3");
            Members moved =
                    MembersNotation.withAddresses(leader.members(), Bytes.utf8("elsewhere"));

            leader.change(moved).persist().acknowledge(S2, 2);

            assertThat(leader.members()).isEqualTo(moved);
            assertThat(leader.outputs(Output.ChangeEnded.class))
                    .containsExactly(new Output.ChangeEnded(7, true));
        }
    }

    @Nested
    class AChangeIsRejected {
        // Known bug 41; MembershipClusterTest covers it end to end.
        @Test
        void beforeTheLeaderHasCommittedAnEntryOfItsTerm() {
            TestServer leader = TestServer.of(3).lead().persist().clearOutputs();
            assertThat(refusal(change(leader, "1 2"))).isEqualTo(Refusal.CHANGE_UNDER_WAY);

            leader.acknowledge(S2, 1).clearOutputs();

            assertThat(appendedConfigurations(change(leader, "1 2"))).hasSize(1);
        }

        @Test
        void whileAnotherIsNotCommitted() {
            TestServer leader = change(leader("1 2 3 + 4"), "1 2 3 4").persist().clearOutputs();
            assertThat(refusal(change(leader, "1 2 4"))).isEqualTo(Refusal.CHANGE_UNDER_WAY);

            leader.acknowledge(S2, 2).acknowledge(S3, 2).clearOutputs();

            assertThat(appendedConfigurations(change(leader, "1 2 4"))).hasSize(1);
        }

        @Test
        void untilAJointConfigurationIsLeft() {
            TestServer leader = change(leader("1 2 3 + 4"), "1 2 4").persist();
            assertThat(refusal(change(leader.clearOutputs(), "1 2")))
                    .isEqualTo(Refusal.CHANGE_UNDER_WAY);
            leader.acknowledge(S2, 2);
            assertThat(leader.members())
                    .as("the entry that leaves the joint configuration is not committed")
                    .isEqualTo(MembersNotation.parse("1 2 4"));
            leader.persist().clearOutputs();
            assertThat(refusal(change(leader, "1 2"))).isEqualTo(Refusal.CHANGE_UNDER_WAY);
            leader.acknowledge(S2, 3).clearOutputs();

            assertThat(appendedConfigurations(change(leader, "1 2"))).hasSize(1);
        }

        // Known bug 45: two callers change a configuration that both have read.
        @Test
        void ifTheExpectedConfigurationDiffers() {
            TestServer leader = leader("1 2 3");

            leader.step(
                    new Input.ChangeMembers(
                            8, MembersNotation.parse("1 2 3 4"), MembersNotation.parse("1 2")));

            assertThat(refusal(leader)).isEqualTo(Refusal.CONFIGURATION_CHANGED);
        }

        @Test
        void ifOnlyTheExpectedAddressesDiffer() {
            TestServer leader = leader("1 2 3");
            Members expected =
                    MembersNotation.withAddresses(leader.members(), Bytes.utf8("elsewhere"));

            leader.step(new Input.ChangeMembers(8, expected, MembersNotation.parse("1 2")));

            assertThat(refusal(leader)).isEqualTo(Refusal.CONFIGURATION_CHANGED);
        }

        @Test
        void duringLeadershipTransfer() {
            TestServer leader = leader("1 2 3").step(new Input.Transfer(9, S2)).clearOutputs();

            assertThat(refusal(change(leader, "1 2"))).isEqualTo(Refusal.TRANSFERRING);
        }

        @Test
        void byANonLeader() {
            TestServer follower = TestServer.of(3).follow(S2, 1);
            assertThat(refusal(change(follower, "1 2"))).isEqualTo(Refusal.NOT_LEADER);

            TestServer candidate = TestServer.of(3).campaign().clearOutputs();
            assertThat(refusal(change(candidate, "1 2"))).isEqualTo(Refusal.NOT_LEADER);
        }

        @Test
        void ifTheTargetIsJointOrEmpty() {
            assertThat(refusal(change(leader("1 2 3"), "1 2 / 1 2 3")))
                    .isEqualTo(Refusal.BAD_CONFIGURATION);
            assertThat(refusal(leader("1 2 3").change(Members.NONE)))
                    .isEqualTo(Refusal.BAD_CONFIGURATION);
        }

        @Test
        void ifTheTargetHasTooManyServers() {
            assertThat(refusal(leader("1").change(learners(64))))
                    .isEqualTo(Refusal.BAD_CONFIGURATION);
            assertThat(appendedConfigurations(leader("1").change(learners(63)))).hasSize(1);
        }

        private static Members learners(int count) {
            TreeSet<ServerId> learners = new TreeSet<>();
            for (int i = 0; i < count; i++) {
                learners.add(new ServerId(2 + i));
            }
            return new Members(MembersNotation.parse("1").voters(), new TreeSet<>(), learners);
        }

        @Test
        void ifTheAddressesAreTooLong() {
            Members one = MembersNotation.parse("1");
            Bytes most = Bytes.owned(new byte[1 << 16]);
            Bytes more = Bytes.owned(new byte[(1 << 16) + 1]);

            assertThat(
                            appendedConfigurations(
                                    leader("1").change(MembersNotation.withAddresses(one, most))))
                    .hasSize(1);
            assertThat(refusal(leader("1").change(MembersNotation.withAddresses(one, more))))
                    .isEqualTo(Refusal.BAD_CONFIGURATION);
        }
    }

    @Nested
    class SingleStepOrJoint {
        private static Members firstStep(String from, String next) {
            List<Members> appended = appendedConfigurations(change(leader(from), next));
            assertThat(appended).hasSize(1);
            return appended.getFirst();
        }

        @Test
        void addingOrRemovingOneVoterTakesOneStep() {
            assertThat(firstStep("1 2 3 + 4", "1 2 3 4"))
                    .isEqualTo(MembersNotation.parse("1 2 3 4"));
            assertThat(firstStep("1 2 3", "1 2")).isEqualTo(MembersNotation.parse("1 2"));
            assertThat(firstStep("1 2 3", "1 2 + 3")).isEqualTo(MembersNotation.parse("1 2 + 3"));
            assertThat(firstStep("1 2 3", "2 3")).isEqualTo(MembersNotation.parse("2 3"));
        }

        @Test
        void learnerChangesTakeOneStep() {
            assertThat(firstStep("1 + 2 3", "1 + 4 5*"))
                    .isEqualTo(MembersNotation.parse("1 + 4 5*"));
        }

        @Test
        void promotionKeepsTheAddresses() {
            Members before =
                    MembersNotation.withAddresses(
                            MembersNotation.parse("1 2 + 3* 4* 5"), Bytes.utf8("x"));

            assertThat(before.promote(S3))
                    .isEqualTo(
                            MembersNotation.withAddresses(
                                    MembersNotation.parse("1 2 3 + 4* 5"), Bytes.utf8("x")));
        }

        @Test
        void changingSeveralVotersUsesAJointConfiguration() {
            assertThat(firstStep("1 2 3 + 4", "1 2 4"))
                    .isEqualTo(MembersNotation.parse("1 2 4 / 1 2 3"));
            assertThat(firstStep("1 + 2 3", "1 2 3")).isEqualTo(MembersNotation.parse("1 2 3 / 1"));
            assertThat(firstStep("1 2 3", "1")).isEqualTo(MembersNotation.parse("1 / 1 2 3"));
        }

        @Test
        void jointConfigurationHasTheTargetLearnersAndAddresses() {
            TestServer leader = leader("1 2 3 + 4");
            Members next =
                    MembersNotation.withAddresses(
                            MembersNotation.parse("1 2 4 + 3 5*"), Bytes.utf8("x"));

            leader.change(next);

            assertThat(leader.members())
                    .isEqualTo(
                            MembersNotation.withAddresses(
                                    MembersNotation.parse("1 2 4 / 1 2 3 + 3 5*"),
                                    Bytes.utf8("x")));
            assertThat(MembershipRules.leaveJoint(leader.members())).isEqualTo(next);
        }

        /** A single step is safe because every old majority shares a server with every new one. */
        @Test
        void majoritiesOverlapInEverySingleStepChange() {
            for (int from = 1; from < 32; from++) {
                for (int to = 1; to < 32; to++) {
                    Members here = voters(from);
                    Members next = voters(to);
                    Members step = MembershipRules.stepToward(here, next);
                    assertThat(step.isJoint()).isEqualTo(Integer.bitCount(from ^ to) > 1);
                    assertThat(step.isJoint() || majoritiesOverlap(from, to)).isTrue();
                    assertThat(MembershipRules.leaveJoint(step)).isEqualTo(next);
                }
            }
        }

        private static boolean majoritiesOverlap(int one, int other) {
            for (int a = 1; a < 32; a++) {
                for (int b = 1; b < 32; b++) {
                    if ((a & b) == 0 && isMajority(a, one) && isMajority(b, other)) {
                        return false;
                    }
                }
            }
            return true;
        }

        private static boolean isMajority(int some, int all) {
            return 2 * Integer.bitCount(some & all) > Integer.bitCount(all);
        }

        private static Members voters(int bits) {
            TreeSet<ServerId> voters = new TreeSet<>();
            for (int i = 0; i < 5; i++) {
                if ((bits >> i & 1) == 1) {
                    voters.add(new ServerId(i + 1));
                }
            }
            return new Members(voters, new TreeSet<>(), new TreeSet<>());
        }
    }
}
