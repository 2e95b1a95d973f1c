package io.jangada.sim.explore.invariant;

import io.jangada.raft.Message;
import io.jangada.sim.explore.model.ClusterModelState;
import io.jangada.sim.explore.model.ModelMessage;
import io.jangada.sim.explore.model.ServerState;
import io.jangada.sim.explore.model.ServerTransition;

import org.jspecify.annotations.Nullable;

/**
 * Checks I9: a server sends a message only when the state that the message vouches for is durable.
 */
final class DurableBeforeSendInvariant implements ModelInvariant.OfTransition {
    @Override
    public String name() {
        return "I9";
    }

    @Override
    public @Nullable String check(ServerTransition turn) {
        for (ModelMessage envelope : turn.sent()) {
            if (!isBackedByDisk(envelope.message(), envelope.to(), turn.after())) {
                return "%s was sent while the disk has only %s"
                        .formatted(envelope, turn.after().disk);
            }
        }
        return null;
    }

    private static boolean isBackedByDisk(Message message, int to, ServerState sender) {
        return switch (message) {
            case Message.PreVote ignored -> true;
            case Message.Forward ignored -> true;
            case Message.PreVoteReply(long term, boolean granted) ->
                    granted || hasTerm(sender, term);
            case Message.RequestVoteReply(long term, boolean granted) ->
                    granted ? hasVote(sender, term, to) : hasTerm(sender, term);
            case Message.RequestVote request -> hasVote(sender, request.term(), sender.self);
            case Message.AppendEntries append -> hasVote(sender, append.term(), sender.self);
            case Message.Heartbeat heartbeat -> hasVote(sender, heartbeat.term(), sender.self);
            case Message.AppendAccepted(long term, long match) -> hasEntries(sender, term, match);
            case Message.HeartbeatReply(long term, var round, long match) ->
                    hasEntries(sender, term, match);
            case Message.AppendRejected ignored -> hasTerm(sender, message.term());
            case Message.TimeoutNow ignored -> hasTerm(sender, message.term());
            case Message.InstallSnapshot ignored -> hasTerm(sender, message.term());
            case Message.FetchSnapshot ignored -> hasTerm(sender, message.term());
            case Message.SnapshotChunk ignored -> hasTerm(sender, message.term());
            case Message.ChangeMembers ignored -> hasTerm(sender, message.term());
            case Message.ChangeMembersReply ignored -> hasTerm(sender, message.term());
            case Message.ReadIndex ignored -> hasTerm(sender, message.term());
            case Message.ReadIndexReply ignored -> hasTerm(sender, message.term());
        };
    }

    private static boolean hasTerm(ServerState sender, long term) {
        return sender.disk.term() >= term;
    }

    /** A higher durable term also suffices, because no other vote in this term can follow. */
    private static boolean hasVote(ServerState sender, long term, int candidate) {
        return sender.disk.term() > term
                || (sender.disk.term() == term && sender.disk.vote() == candidate);
    }

    private static boolean hasEntries(ServerState sender, long term, long match) {
        return hasTerm(sender, term)
                && ClusterModelState.isPrefix(sender.log, (int) match, sender.disk.log());
    }
}
