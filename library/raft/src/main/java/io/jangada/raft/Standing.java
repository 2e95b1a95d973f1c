package io.jangada.raft;

/** The role of a server in the Raft protocol. */
public enum Standing {
    /** Replicates the leader's log, or waits for a leader. Learners also have this role. */
    FOLLOWER,
    /**
     * Checks whether it could win an election, without incrementing its term (Raft thesis §9.6).
     */
    PRE_CANDIDATE,
    /** Has incremented its term and is requesting votes. */
    CANDIDATE,
    /** Has won the election of the current term. */
    LEADER,
}
