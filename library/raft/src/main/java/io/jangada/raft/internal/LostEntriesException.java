package io.jangada.raft.internal;

/**
 * Thrown by {@link Raft#step} when the leader holds this server's acknowledgement for entries that
 * its log does not have. The server's storage was lost or rolled back, and it must not go on.
 */
public final class LostEntriesException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private final long acknowledgedIndex;
    private final long durableIndex;

    LostEntriesException(long acknowledgedIndex, long durableIndex) {
        super("the log has lost entries that were durable and acknowledged");
        this.acknowledgedIndex = acknowledgedIndex;
        this.durableIndex = durableIndex;
    }

    /** The last index that this server acknowledged to the leader. */
    public long acknowledgedIndex() {
        return acknowledgedIndex;
    }

    /** The last index that is durable in this server's log. */
    public long durableIndex() {
        return durableIndex;
    }
}
