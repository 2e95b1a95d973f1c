package io.jangada.node.session;

/**
 * Why an attempt was rejected. That attempt did not run the command, and repeating it does not
 * help. None of these says whether an <em>earlier</em> attempt of the same request has run it.
 */
public enum SessionError {
    /**
     * The cluster does not know the session: it expired, was closed or was evicted, or it belongs
     * to another cluster, such as the one from which this one was restored. No attempt in this
     * session runs from now on. If an earlier attempt may have been applied, the outcome of the
     * request is unknown; otherwise the command can be sent again in a new session.
     */
    EXPIRED,
    /** This member's state machine has no {@link ResultCodec}. */
    UNSUPPORTED,
    /**
     * The sequence number is below a {@link RequestId#firstIncomplete} that the session has sent,
     * so the client has declared this request complete.
     */
    STALE_SEQUENCE,
    /** The session has already used this sequence number for a different command. */
    COMMAND_MISMATCH
}
