package io.jangada.node.internal.recovery;

/**
 * What recovery does with one log record. {@link #of} is the complete decision table; no other code
 * makes this decision.
 */
enum RecoveryVerdict {
    /** Keep the record: it is intact and continues the checksum chain. */
    KEEP,
    /** Truncate the log here: this is a torn write that was never acknowledged. */
    TRUNCATE,
    /**
     * Truncate the log here and save the bytes in a side file: the record looks torn, or it may
     * have been acknowledged but no peer can resend it.
     */
    TRUNCATE_AND_SAVE,
    /** Keep the index and term until a leader resends the entry: it may have been acknowledged. */
    SUSPECT,
    /**
     * Keep the index and term of a record that was fsynced and is corrupt. If the log needs its
     * entry, a peer has to supply that, and a member without peers refuses to start.
     */
    DAMAGED,
    /** Refuse to start: the record belongs to another history. */
    REFUSE;

    /**
     * Decides about the record with a given ordinal.
     *
     * @param header whether a valid header was found for the ordinal
     * @param payload whether the payload is intact; ignored without a header
     * @param identifier whether any valid identifier of the segment has this ordinal or a later one
     * @param chain whether the header chains to the preceding record; ignored without a header
     * @param pastWatermark whether the ordinal is above all that are known to have been fsynced
     * @param torn whether a sector of the record is still zeros, see {@link TornWriteDetector}
     * @param alone whether the member is the only voter
     */
    static RecoveryVerdict of(
            boolean header,
            boolean payload,
            boolean identifier,
            boolean chain,
            boolean pastWatermark,
            boolean torn,
            boolean alone) {
        if (header && !chain) {
            return REFUSE; // no crash leaves a valid record from another history here
        }
        if (header && payload) {
            return KEEP;
        }
        if (!pastWatermark) {
            return DAMAGED; // a later fsync proves that this record was once intact
        }
        if (!identifier) {
            return TRUNCATE; // one fsync covers record and identifier, so it never completed
        }
        return torn || alone ? TRUNCATE_AND_SAVE : SUSPECT;
    }
}
