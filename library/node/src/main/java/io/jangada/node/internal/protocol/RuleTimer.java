package io.jangada.node.internal.protocol;

/** The timers of the rules around the core. */
public enum RuleTimer {
    /** Until the leader's lease, if it has one, has surely ended. */
    LEASE_PROMISE,
    /** Until a message from the leader proves that it has outlived its closed connection. */
    RECONNECT,
    /** Until the leader whose connection has closed counts as failed. */
    MISSED_HEARTBEAT,
    /** Until this member's turn to replace that leader. */
    FAILOVER_TURN,
    /** While its pre-vote gives way to a voter with an earlier turn. */
    YIELD,
    /** Until a member campaigns although its state machine is behind. */
    CAMPAIGN_HOLD,
    /** Until a held TimeoutNow is too old. */
    TIMEOUT_NOW_HOLD,
    /** Until the peers are asked for a copy again. */
    REPAIR_RETRY,
    /** Until the member tries to do without the copy. */
    REPAIR_OVERDUE,
    /** Until it warns, and hands over leadership. */
    REPAIR_STUCK,
    /** Until it warns again. */
    REPAIR_WARNING,
    /** Until it stops, because no copy exists. */
    REPAIR_HOPELESS,
    /** Until a leader that cannot apply its log steps down. */
    BLOCKED_LEADERSHIP,
    /** Until a leader that gave way campaigns like any other member. */
    GAVE_WAY,
    /** Until it again gives way after the shortest wait. */
    GAVE_WAY_BACKOFF,
    /** Until losing the quorum again no longer counts as a repeat. */
    QUORUM_LOST,
    /** Until an unfit leader tries all successors again. */
    UNFIT_BACKOFF,
    /** Until a leader tries to hand over to a higher priority. */
    PRIORITY_BACKOFF,
    /** Until a leader with a higher priority has shown that it can lead. */
    PRIORITY_SETTLED,
    /** Until a member asks again for its turn to replace its state. */
    TURN_REQUEST,
    /** Until the leader may give that turn to another member. */
    TURN_HOLD,
    /** Until the member in its turn proposes another empty entry. */
    EMPTY_ENTRY,
    /** Until a leader without work may go quiet. */
    IDLE,
    /** Until a member that gets no heartbeats wakes its peers. */
    WAKE_CALL
}
