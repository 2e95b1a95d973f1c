package io.jangada.node.internal.protocol;

/** How a leader is doing with the snapshot that a follower needs to catch up. */
public enum ExportStatus {
    /** Nothing depends on who leads. */
    IDLE,
    /** It is being prepared or sent, and another leader would have to start over. */
    RUNNING,
    /** This member cannot provide it, so another should lead. */
    FAILING
}
