package io.jangada.node.internal.protocol;

/** How a leader is doing with the snapshot that a follower needs to catch up. */
public enum ExportStatus {
    /** No follower depends on this leader staying or handing over. */
    IDLE,
    /** The leader is preparing or sending the snapshot, and a new leader would start over. */
    RUNNING,
    /** The leader cannot make the snapshot, so another member should lead. */
    FAILING
}
