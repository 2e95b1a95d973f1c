package io.jangada.node;

/**
 * How {@link Node#read(ReadMode)} makes sure that a read reflects every command acknowledged before
 * it.
 */
public enum ReadMode {
    /**
     * The leader confirms its leadership with a majority (Raft thesis §6.4). This is safe with any
     * clocks.
     */
    READ_INDEX,

    /**
     * The leader skips that confirmation for nine tenths of the minimum election timeout after a
     * heartbeat round that a majority answered (Raft thesis §6.4.1).
     *
     * <p>This is safe only while no member's clock runs more than 10% faster than another's, and no
     * clock jumps, as it may in a virtual machine that is suspended or migrated. Followers use
     * {@link #READ_INDEX} instead, and so does a leader that knows of a voter with a shorter
     * election timeout; see {@link Transport#electionTimeoutMillis}.
     *
     * <p>Once a member has been asked for such a read, and until it restarts, its followers wait a
     * whole election timeout before they replace it, even if its connections have closed.
     */
    LEASE
}
