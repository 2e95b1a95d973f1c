package io.jangada.node;

import io.jangada.node.session.SessionError;
import io.jangada.node.session.SessionId;

/** The result of {@link Node#openSession}. */
public sealed interface OpenSessionOutcome {
    /** The session is open, and every member accepts its requests. */
    record Opened(SessionId id) implements OpenSessionOutcome {}

    /** No session was opened; the error is {@link SessionError#UNSUPPORTED}. */
    record Rejected(SessionError error) implements OpenSessionOutcome {}

    /** The call got no answer. Retrying is safe: a session that it may have opened expires. */
    record Failed(Reason reason) implements OpenSessionOutcome {}
}
