package io.jangada.node;

import io.jangada.node.session.SessionError;

/** The result of {@link Node#closeSession}. */
public sealed interface CloseSessionOutcome {
    /** The session has ended, by this call or before it. */
    record Closed() implements CloseSessionOutcome {}

    /** Nothing was closed; the error is {@link SessionError#UNSUPPORTED}. */
    record Rejected(SessionError error) implements CloseSessionOutcome {}

    /** The call got no answer. Retrying is safe, and so is leaving the session to expire. */
    record Failed(Reason reason) implements CloseSessionOutcome {}
}
