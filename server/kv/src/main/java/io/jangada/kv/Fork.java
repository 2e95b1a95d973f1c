package io.jangada.kv;

/**
 * Begins a new {@link History}. It has no effect if the store has one with this token, or any one
 * if the cause is {@link History.Cause#FOUNDED}, so a leader may propose it again.
 *
 * @param id the new history's random ID; not 0
 * @param timeMillis the proposer's wall clock, since 1970
 * @param jumps whether the revision jumps above every one that an ancestor or an earlier sibling
 *     can have used
 * @param unconfirmed how many of the last revisions the parent may have given to other changes. The
 *     database moves them behind the jump; a store by itself leaves them
 */
public record Fork(
        long id, long token, History.Cause cause, long timeMillis, boolean jumps, long unconfirmed)
        implements Command {

    /** 2020-01-01. Microseconds since then stay below 2^53, as JSON clients need, until 2305. */
    private static final long EPOCH_MILLIS = 1_577_836_800_000L;

    private static final long CLOCK_REVISION_MIN = 1L << 47;
    private static final long CLOCK_REVISION_MAX = 1L << 53;
    private static final long REVISIONS_PER_SECOND = 1_000_000;

    // A clock that is behind the store adds at least the first, and up to the second more.
    private static final long BLIND_JUMP_MIN = 1_000_000_000;
    private static final long BLIND_JUMP_SPREAD = 1_000_000_000_000L;

    public Fork {
        if (id == 0 || unconfirmed < 0) {
            throw new IllegalArgumentException(
                    "cannot begin history %x with %d unconfirmed revisions"
                            .formatted(id, unconfirmed));
        }
    }

    /**
     * Returns the first revision of the new history of a store at {@code current}. No cluster makes
     * a million revisions a second, so none overtakes the clock.
     */
    public long firstRevision(long current) {
        if (!jumps) {
            return current;
        }
        long clock = (timeMillis - EPOCH_MILLIS) * (REVISIONS_PER_SECOND / 1000);
        return clock > Math.max(current, CLOCK_REVISION_MIN) && clock < CLOCK_REVISION_MAX
                ? clock
                : current + BLIND_JUMP_MIN + Math.floorMod(clock, BLIND_JUMP_SPREAD);
    }

    /**
     * Whether {@code revision} looks like one from a jump that a store at {@code current} lacks.
     */
    public static boolean isFromLaterJump(long revision, long current) {
        return revision > CLOCK_REVISION_MIN
                && revision < CLOCK_REVISION_MAX
                && revision - current > REVISIONS_PER_SECOND;
    }
}
