package io.jangada.node.internal.session;

import io.jangada.node.Outcome;
import io.jangada.node.Reason;
import io.jangada.node.SessionOutcome;
import io.jangada.node.internal.wire.SessionCommand;
import io.jangada.node.session.SessionError;
import io.jangada.node.session.SessionId;

/**
 * What the proposer of a command or of a {@link SessionCommand} learns. A command outside a session
 * is answered like the first attempt of a request.
 */
public sealed interface ProposalReply<R> {
    record Opened<R>(SessionId id) implements ProposalReply<R> {}

    record Closed<R>() implements ProposalReply<R> {}

    /** The answer to a request, or the rejection or failure of any command. */
    record Answered<R>(SessionOutcome<R> outcome) implements ProposalReply<R> {}

    /** Converts the reply to a command outside a session. */
    default Outcome<R> toOutcome() {
        SessionOutcome<R> outcome = ((Answered<R>) this).outcome();
        return outcome instanceof SessionOutcome.Applied<R> applied
                ? new Outcome.Applied<>(applied.index(), applied.result())
                : new Outcome.Refused<>(((SessionOutcome.Failed<R>) outcome).reason());
    }

    static <R> ProposalReply<R> applied(long index, R result) {
        return new Answered<>(new SessionOutcome.Applied<>(index, result, false));
    }

    static <R> ProposalReply<R> rejected(SessionError error) {
        return new Answered<>(new SessionOutcome.Rejected<>(error));
    }

    static <R> ProposalReply<R> failed(Reason reason) {
        return new Answered<>(new SessionOutcome.Failed<>(reason));
    }
}
