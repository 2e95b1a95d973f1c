package io.jangada.node.internal.recovery;

/**
 * Decides whether recovery continues from the log or from the newest snapshot. {@link #of} is the
 * complete decision table.
 */
public enum RecoverySource {
    /** Keep the log. It contains the snapshot's last entry, if there is a snapshot. */
    LOG,
    /**
     * Discard the log and continue after the snapshot. A complete snapshot holds only committed
     * entries, so a log that conflicts with it or ends before it has nothing worth keeping.
     */
    SNAPSHOT,
    /**
     * The snapshot of the compacted entries is lost. The rest of the log is kept, but cannot be
     * relied on until another member has sent a snapshot.
     */
    LOST,
    /**
     * The member must not start: no peer can replace the lost snapshot, or snapshot and log
     * contradict each other.
     */
    REFUSE;

    /**
     * Decides where to continue from.
     *
     * @param hasSnapshot whether there is a complete snapshot; if not, only {@code compacted} and
     *     {@code alone} matter
     * @param compacted whether the log starts after index 1
     * @param gap whether there is a gap between the snapshot and the start of the log
     * @param reaches whether the snapshot's last entry is in the log or directly precedes it
     * @param sameTerm whether the log has the same term at that index
     * @param atLogStart whether the snapshot's last entry is the last compacted one
     * @param alone whether there is no other voter
     */
    public static RecoverySource of(
            boolean hasSnapshot,
            boolean compacted,
            boolean gap,
            boolean reaches,
            boolean sameTerm,
            boolean atLogStart,
            boolean alone) {
        RecoverySource missing = alone ? REFUSE : LOST;
        if (!hasSnapshot) {
            return compacted ? missing : LOG;
        }
        if (gap) {
            return missing;
        }
        if (atLogStart && !sameTerm) {
            return REFUSE;
        }
        return reaches && sameTerm ? LOG : SNAPSHOT;
    }
}
