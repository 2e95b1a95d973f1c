package io.jangada.node.internal.handshake;

import io.jangada.raft.ServerId;

/** Where a {@link Handshake} reports what an operator has to know. Thread-safe. */
public interface HandshakeLog {
    /** Logs nothing. The member's readiness still names a refusal. */
    HandshakeLog NONE = new HandshakeLog() {};

    /** Logs a change of the standing of this member's data directory. */
    default void standingChanged(System.Logger.Level level, String line) {}

    /** Logs an error that each reconnection meets again. */
    default void lastingError(String line) {}

    /** Returns where {@code peer} is reached, for a log line. */
    default String addressOf(ServerId peer) {
        return "an unknown address";
    }
}
