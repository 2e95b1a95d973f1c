package io.jangada.simtools.explore.search;

import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.internal.wire.ProgressMessage;
import io.jangada.raft.Message;
import io.jangada.raft.Standing;
import io.jangada.simtools.explore.model.ModelMessage;
import io.jangada.simtools.explore.model.ServerState;

/**
 * Identifies dead messages: those that can never have an effect again, whatever happens to their
 * sender and receiver. A durable term never decreases, even across a power cut, and a server that
 * is neither leader nor candidate in its durable term never becomes one in that term.
 * simtools/EXPLORE.md gives the argument.
 *
 * @param terms no server campaigns in a higher term
 */
record DeadMessageFilter(int terms, boolean hearsay) {

    boolean isDead(ModelMessage envelope, ServerState from, ServerState to) {
        if (envelope.body() instanceof PeerMessage.Repair) {
            return !from.isDamaged() && !to.isDamaged(); // Only one entry is ever damaged.
        }
        if (envelope.body() instanceof PeerMessage.Progress(var progress)) {
            ServerState leader = progress instanceof ProgressMessage.Request ? from : to;
            return isObsoleteReply(progress.term(), leader);
        }
        if (envelope.body() instanceof PeerMessage.Quiesce request) {
            return request.term() < to.disk.term();
        }
        return switch (envelope.message()) {
            case Message.RequestVoteReply(long term, boolean granted) ->
                    granted
                            ? isPast(term, to) && !awaitsVote(to, term, envelope.from())
                            : hearsay || isPast(term, to);
            case Message.PreVoteReply(long term, boolean granted) ->
                    isPast(term, to) || (hearsay && !granted);
            case Message.AppendAccepted reply -> isObsoleteReply(reply.term(), to);
            // A rejection of any term can make a leader probe again, as after a re-admission.
            case Message.AppendRejected reply ->
                    isPast(reply.term(), to) && to.disk.term() >= terms && !mayLead(to, to.term);
            case Message.HeartbeatReply reply -> isObsoleteReply(reply.term(), to);
            case Message.AppendEntries append -> isObsoleteRequest(append.term(), from, to);
            case Message.Heartbeat heartbeat -> isObsoleteRequest(heartbeat.term(), from, to);
            case Message.RequestVote request ->
                    isObsoleteRequest(request.term(), from, to)
                            || (hearsay && !awaitsVote(from, request.term(), envelope.to()));
            case Message.PreVote request ->
                    from.disk.term() >= terms && isPast(request.term(), from);
            case Message.TimeoutNow request -> request.term() < to.disk.term();
            case Message.InstallSnapshot offer -> isObsoleteRequest(offer.term(), from, to);
            case Message.ReadIndex request -> isObsoleteReply(request.term(), to);
            case Message.ReadIndexReply reply -> reply.term() < to.disk.term();
            default -> false;
        };
    }

    private static boolean isPast(long term, ServerState to) {
        return term <= to.disk.term();
    }

    private static boolean awaitsVote(ServerState to, long term, int voter) {
        return to.disk.term() == term
                && to.term == term
                && to.role == Standing.CANDIDATE
                && !to.isGranted(voter);
    }

    /** Whether a reply is addressed to a server that no longer leads that term and never will. */
    private static boolean isObsoleteReply(long term, ServerState to) {
        return term < to.disk.term() || (term == to.disk.term() && !mayLead(to, term));
    }

    private static boolean mayLead(ServerState server, long term) {
        return server.term == term && (server.isLeader() || server.role == Standing.CANDIDATE);
    }

    /**
     * Whether a request can only be rejected, with a rejection that teaches its sender no higher
     * term and has no other effect on it.
     */
    private boolean isObsoleteRequest(long term, ServerState from, ServerState to) {
        return term < to.disk.term()
                && (hearsay || (from.disk.term() >= terms && !mayLead(from, terms)));
    }
}
