package io.jangada.node;

import io.jangada.node.internal.codec.PeerCodecs;
import io.jangada.node.internal.queue.PendingProposals.PendingProposal;
import io.jangada.node.internal.session.SessionReply;
import io.jangada.node.internal.wire.SessionCommand;
import io.jangada.node.session.RequestId;
import io.jangada.node.session.SessionError;
import io.jangada.node.session.SessionId;
import io.jangada.raft.Bytes;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Turns the session methods of a {@link Member} into proposals. Thread-safe. */
record SessionProposer<R>(Member<R> member, boolean hasCodec) {

    CompletableFuture<OpenSessionOutcome> open(Duration idleTimeout) {
        return submit(SessionCommand.Open.of(idleTimeout), 0)
                .thenApply(reply ->
                        switch (reply) {
                            case SessionReply.Opened<R>(var id) ->
                                    new OpenSessionOutcome.Opened(id);
                            case SessionReply.Answered<R>(SessionOutcome.Rejected<R>(var error)) ->
                                    new OpenSessionOutcome.Rejected(error);
                            default -> new OpenSessionOutcome.Failed(failureOf(reply));
                        });
    }

    CompletableFuture<SessionOutcome<R>> propose(RequestId id, Bytes command, Bytes identity) {
        return submit(SessionCommand.Request.of(id, command, identity), command.size())
                .thenApply(SessionProposer::outcomeOf);
    }

    CompletableFuture<CloseSessionOutcome> close(SessionId id) {
        return submit(new SessionCommand.Close(Objects.requireNonNull(id, "id")), 0)
                .thenApply(reply ->
                        switch (reply) {
                            case SessionReply.Closed<R>() -> new CloseSessionOutcome.Closed();
                            case SessionReply.Answered<R>(SessionOutcome.Rejected<R>(var error)) ->
                                    new CloseSessionOutcome.Rejected(error);
                            default -> new CloseSessionOutcome.Failed(failureOf(reply));
                        });
    }

    private static <R> SessionOutcome<R> outcomeOf(SessionReply<R> reply) {
        return ((SessionReply.Answered<R>) reply).outcome();
    }

    private static <R> Reason failureOf(SessionReply<R> reply) {
        return ((SessionOutcome.Failed<R>) outcomeOf(reply)).reason();
    }

    /**
     * A member that has just started is at the initial cluster version until it has applied its
     * log, so only a linearizable read can show that the cluster is too old for sessions.
     */
    private CompletableFuture<SessionReply<R>> submit(SessionCommand command, int commandBytes) {
        if (!hasCodec || isVersionRaised()) {
            return submitIfSupported(command, commandBytes);
        }
        return member.read(ReadMode.READ_INDEX)
                .thenCompose(read ->
                        read instanceof ReadOutcome.Refused(var why)
                                ? failed(why == Reason.TIMED_OUT ? Reason.NO_LEADER : why)
                                : submitIfSupported(command, commandBytes));
    }

    private boolean isVersionRaised() {
        return member.clusterVersion() >= SessionCommand.CLUSTER_VERSION;
    }

    private CompletableFuture<SessionReply<R>> submitIfSupported(
            SessionCommand command, int commandBytes) {
        if (!hasCodec || !isVersionRaised() || wouldStopPeer()) {
            return CompletableFuture.completedFuture(
                    SessionReply.rejected(SessionError.UNSUPPORTED));
        }
        CompletableFuture<SessionReply<R>> reply = new CompletableFuture<>();
        PendingProposal<R> pending = member.submit(command.encode(), commandBytes, reply);
        var unused =
                pending.future.thenAccept(outcome -> {
                    if (outcome instanceof Outcome.Refused<R>(var why)) {
                        reply.complete(SessionReply.failed(why));
                    }
                });
        return reply;
    }

    private CompletableFuture<SessionReply<R>> failed(Reason why) {
        return CompletableFuture.completedFuture(SessionReply.failed(why));
    }

    /** While sessions exist, a peer without a result codec stops whatever this member proposes. */
    private boolean wouldStopPeer() {
        PeerCodecs codecs = member.context.inbox().codecs();
        return codecs != null
                && member.sessionStats().sessions() == 0
                && codecs.isResultCodecMissing();
    }
}
