package io.jangada.node.internal.session;

import io.jangada.node.Reason;
import io.jangada.node.SessionOutcome;
import io.jangada.node.internal.wire.SessionCommand;
import io.jangada.node.session.SessionError;
import io.jangada.node.session.SessionId;

/** What the proposer of a {@link SessionCommand} learns. */
public sealed interface SessionReply<R> {
    record Opened<R>(SessionId id) implements SessionReply<R> {}

    record Closed<R>() implements SessionReply<R> {}

    /** The answer to a request, or the rejection or failure of any command. */
    record Answered<R>(SessionOutcome<R> outcome) implements SessionReply<R> {}

    static <R> SessionReply<R> rejected(SessionError error) {
        return new Answered<>(new SessionOutcome.Rejected<>(error));
    }

    static <R> SessionReply<R> failed(Reason reason) {
        return new Answered<>(new SessionOutcome.Failed<>(reason));
    }
}
