package io.jangada.sim.internal.world;

import io.jangada.sim.world.Coverage;

/**
 * The situations that a run with client sessions counts in its {@link Coverage}.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public enum SessionCase {
    RETRY_ANSWERED("retry answered"),
    RETRY_APPLIED("request applied by a retry"),
    RETRY_FROM_CACHE("retry answered from the cache"),
    RETRY_AT_OTHER_MEMBER("retry answered by another member"),
    RETRY_IN_LATER_TERM("retry answered in a later term"),
    RETRY_OF_FRAGMENTS("retry of a fragmented command answered"),
    RESPONSE_TOO_LARGE("response too large for the cache"),
    RESPONSE_DISPLACED("response displaced from the cache"),
    COMPLETED_REQUEST_REFUSED("late copy of a completed request refused"),
    OTHER_COMMAND_REFUSED("other command with the same number refused"),
    ENDED_SESSION_REFUSED("request of an ended session refused"),
    MOVED_TO_NEW_SESSION("write moved to a new session"),
    NOT_APPLIED("write reported as not applied"),
    OUTCOME_UNKNOWN("write with an unknown outcome"),
    EXPIRED("session expired"),
    CLOSED("session closed"),
    EVICTED("session evicted"),
    EXPIRY_OVERTAKEN("expiry overtaken by a later use"),
    TABLES_COMPARED("tables compared"),
    TABLE_RESTORED("table restored at a restart"),
    TABLE_DOWNLOADED("table restored from the leader's snapshot");

    private final String text;

    SessionCase(String text) {
        this.text = text;
    }

    /** Returns the name of the coverage counter. */
    public String label() {
        return "sessions: " + text;
    }
}
