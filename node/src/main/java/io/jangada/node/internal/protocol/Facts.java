package io.jangada.node.internal.protocol;

/**
 * What a member knows about its surroundings when it steps the {@link Protocol}.
 *
 * @param now monotonic nanoseconds, read after the input arrived
 * @param rebasing whether the log is about to be replaced, so that nothing may be appended
 * @param firstSuspectIndex {@link Long#MAX_VALUE} if the log has no suspect entry
 * @param applyBehind whether the state machine has been too slow lately
 * @param dispatchedIndex the last entry that was passed to the applier
 */
public record Facts(
        long now,
        Admission admission,
        boolean diskFull,
        boolean diskSlow,
        boolean rebasing,
        long firstSuspectIndex,
        Machine machine,
        boolean applyBehind,
        long appliedIndex,
        long dispatchedIndex) {
    /** The condition of the state machine. */
    public enum Machine {
        USABLE,
        /** It is damaged, and refuses requests until it is replaced. */
        OUT_OF_SERVICE,
        /** Only the position of its snapshot is known. */
        LOST
    }

    /** The facts of an accepted member whose disk is sound and which applies entries at once. */
    public static Facts healthy(long now) {
        return healthy(now, Admission.ACCEPTED);
    }

    public static Facts healthy(long now, Admission admission) {
        long all = Long.MAX_VALUE;
        return new Facts(now, admission, false, false, false, all, Machine.USABLE, false, all, all);
    }
}
