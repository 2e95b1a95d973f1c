package io.jangada.node.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Frame;
import io.jangada.node.Outcome;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Entries;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A forged term must not be able to use up all future elections of a cluster. */
class TermValidatorTest {
    private static final long MAX_TERM = Long.MAX_VALUE;
    private static final List<Message> FORGED =
            List.of(
                    new Message.PreVoteReply(MAX_TERM, false),
                    new Message.RequestVote(MAX_TERM, MAX_TERM, MAX_TERM, true),
                    new Message.RequestVoteReply(MAX_TERM, false),
                    new Message.AppendEntries(MAX_TERM, 0, 0, 0, Entries.none(1)),
                    new Message.AppendAccepted(MAX_TERM, 0),
                    new Message.AppendRejected(MAX_TERM, 0, 0, 0),
                    new Message.Heartbeat(MAX_TERM, 0, 0, 1),
                    new Message.HeartbeatReply(MAX_TERM, 1, 0),
                    new Message.TimeoutNow(MAX_TERM),
                    new Message.ReadIndex(MAX_TERM, 1),
                    new Message.ReadIndexReply(MAX_TERM, 1, 1));

    private final VirtualCluster world = new VirtualCluster(1, 3);

    private void send(VirtualMember to, Message message) {
        VirtualMember from =
                to.id.equals(new ServerId(1)) ? world.all().getLast() : world.all().getFirst();
        to.member.receiver().receive(from.id, List.of(new Frame(0, message, List.of())));
    }

    @Test
    void ignoresMessagesWithMaximumTerm() {
        VirtualMember leader = world.leader();
        long term = leader.member.status().currentTerm();
        for (Message forged : FORGED) {
            for (VirtualMember member : world.all()) {
                send(member, forged);
            }
            world.run(VirtualCluster.MILLISECOND);
        }
        CompletableFuture<Outcome<Long>> added = world.leader().add(1);
        world.until(added::isDone);
        for (VirtualMember member : world.all()) {
            assertThat(member.member.status().currentTerm()).isEqualTo(term);
        }
    }

    @Test
    void ignoresVoteRequestInTermZero() {
        Message request = new Message.RequestVote(0, 0, 0, true);
        assertThat(TermValidator.isPlausible(new PeerMessage.Core(request, List.of()), 0))
                .isFalse();
        assertThat(
                        TermValidator.isPlausible(
                                new PeerMessage.Core(
                                        new Message.RequestVote(1, 0, 0, true), List.of()),
                                0))
                .isTrue();

        for (VirtualMember member : world.all()) {
            send(member, request);
        }
        CompletableFuture<Outcome<Long>> added = world.leader().add(1);
        world.until(added::isDone);
        assertThat(added.join()).isInstanceOf(Outcome.Applied.class);
    }
}
