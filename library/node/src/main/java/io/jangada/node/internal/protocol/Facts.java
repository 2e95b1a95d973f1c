package io.jangada.node.internal.protocol;

import io.jangada.node.internal.protocol.admission.Admission;
import io.jangada.node.internal.wire.ProgressMessage.Activity;

/**
 * What a member knows about its surroundings when it steps the {@link Protocol}.
 *
 * @param now monotonic nanoseconds, read after the input arrived
 * @param firstSuspectIndex {@link Long#MAX_VALUE} if the log has no suspect entry
 * @param stateLost whether only the position of the state machine's snapshot is known
 * @param applyBehind whether the state machine has been too slow lately
 * @param dispatchedIndex the last entry that was passed to the applier
 * @param activity what the member does about its log
 * @param stalled whether any stage of its work makes no progress
 */
public record Facts(
        long now,
        Admission admission,
        boolean diskFull,
        boolean diskSlow,
        long firstSuspectIndex,
        boolean stateLost,
        boolean applyBehind,
        long appliedIndex,
        long dispatchedIndex,
        Activity activity,
        boolean stalled) {

    /** The facts of an accepted member whose disk is sound and which applies entries at once. */
    public static Facts healthy(long now) {
        return healthy(now, Admission.ACCEPTED, Long.MAX_VALUE);
    }

    public static Facts healthy(long now, Admission admission, long applied) {
        long all = Long.MAX_VALUE;
        return new Facts(
                now,
                admission,
                false,
                false,
                all,
                false,
                false,
                applied,
                applied,
                Activity.WORKING,
                false);
    }
}
