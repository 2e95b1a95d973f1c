package io.jangada.node.internal.proposal;

/**
 * Detects that forwarded proposals may be lost: some are pending, but none of this member's has
 * been applied for an election timeout. The leader may merely be slow, so the reaction must add
 * almost no load. Owned by the driver.
 */
public final class ForwardTimeout {
    private final long timeoutNanos;

    /** When the timer last restarted: on progress, on expiry, or while nothing was pending. */
    private long startedAtNanos;

    private long appliedSequence;

    public ForwardTimeout(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /**
     * Returns whether the timeout has expired, and restarts it if so.
     *
     * @param hasForwarded whether a forwarded proposal is not applied yet
     * @param appliedSequence the highest applied sequence number of this member
     */
    public boolean checkExpired(long now, boolean hasForwarded, long appliedSequence) {
        boolean expired = false;
        if (hasForwarded && appliedSequence == this.appliedSequence) {
            if (now - startedAtNanos < timeoutNanos) {
                return false;
            }
            expired = true;
        }
        this.appliedSequence = appliedSequence;
        startedAtNanos = now;
        return expired;
    }
}
