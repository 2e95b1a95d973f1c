package io.jangada.kv;

/**
 * Begins a new {@link History}. It has no effect if the store has one with this token, or any one
 * if the cause is {@link History.Cause#FOUNDED}, so a leader may propose it again.
 *
 * @param id the new history's random ID; not 0
 * @param timeMillis the proposer's wall clock, since 1970
 * @param unconfirmed how many of the last revisions the parent may have given to other changes. The
 *     database moves them behind the jump; a store by itself leaves them
 */
public record Fork(
        long id, long token, History.Cause cause, long timeMillis, Jump jump, long unconfirmed)
        implements Command {

    /**
     * How the revision passes every one that an ancestor or an earlier sibling can have used. The
     * position of a constant is stored.
     */
    public enum Jump {
        NONE,
        /** To the microseconds since 2020, which have 15 digits. */
        MICROSECONDS,
        /**
         * To 100,000 for each second since 2020; like {@link #MICROSECONDS} in a store that has
         * passed {@link #SHORT_REVISION_MAX}. It needs cluster version 5.
         */
        SHORT,
        /**
         * By {@link #GAP_REVISIONS}, for a parent that has stopped its writes. It is like {@link
         * #SHORT} in a store that has jumped by the clock, because a sibling's jump passes that
         * store only while it keeps behind the clock. It needs cluster version 5.
         */
        GAP
    }

    /** Room for what a parent still writes when its fence is lifted by mistake. */
    public static final long GAP_REVISIONS = 1_000_000;

    /** Lua prints 14 digits of a number. */
    public static final long SHORT_REVISION_MAX = 99_999_999_999_999L;

    /** 2020-01-01. Microseconds since then stay below 2^53, as JSON clients need, until 2305. */
    private static final long EPOCH_MILLIS = 1_577_836_800_000L;

    private static final long MICROSECONDS_MIN = 1L << 47;
    private static final long MICROSECONDS_MAX = 1L << 53;

    /** Every short jump ends above this, so {@link #isFromLaterJump} recognizes it. */
    private static final long SHORT_REVISION_MIN = 10_000_000_000_000L;

    /** The clock of 2048, which leaves room for more than a thousand blind jumps. */
    private static final long SHORT_CLOCK_MAX = 90_000_000_000_000L;

    // A jump that cannot follow the clock is blind. It adds the minimum, and up to a spread more.
    private static final long BLIND_JUMP_MIN = 1_000_000_000;
    private static final long BLIND_JUMP_SPREAD = 1_000_000_000_000L;
    private static final long SHORT_BLIND_JUMP_SPREAD = 10_000_000_000L;

    /** A busy history takes at most this fraction of the short revisions that are left. */
    private static final long ROOM_DIVISOR = 64;

    /** How far a client may name a revision in advance: 10 ms between the jumps of two siblings. */
    private static final long FUTURE_REVISIONS_MAX = 1_000;

    public Fork {
        if (id == 0 || unconfirmed < 0) {
            throw new IllegalArgumentException(
                    "cannot begin history %x with %d unconfirmed revisions"
                            .formatted(id, unconfirmed));
        }
    }

    public boolean jumps() {
        return jump != Jump.NONE;
    }

    /** Returns the first revision of the new history of a store at {@code current}. */
    public long firstRevision(long current, Histories histories) {
        if (!jumps()) {
            return current;
        }
        if (jump == Jump.GAP && current < SHORT_REVISION_MIN) {
            return current + GAP_REVISIONS;
        }
        if (jump != Jump.MICROSECONDS && current <= SHORT_REVISION_MAX) {
            return firstShortRevision(current, current - histories.lastJump());
        }
        long clock = (timeMillis - EPOCH_MILLIS) * 1000;
        return clock > Math.max(current, MICROSECONDS_MIN) && clock < MICROSECONDS_MAX
                ? clock
                : current + BLIND_JUMP_MIN + Math.floorMod(clock, BLIND_JUMP_SPREAD);
    }

    /**
     * A busy parent may have overtaken the clock with the writes that this store lacks. So the jump
     * leaves room for as many revisions again as the store has {@code made} since its last one.
     */
    private long firstShortRevision(long current, long made) {
        long clock = (timeMillis - EPOCH_MILLIS) * 100;
        long floor =
                clock < SHORT_CLOCK_MAX ? Math.max(clock, SHORT_REVISION_MIN) : SHORT_REVISION_MIN;
        long reached = current + Math.min(made, (SHORT_REVISION_MAX - current) / ROOM_DIVISOR);
        if (floor == clock && clock > reached) {
            return clock;
        }
        // A wrong clock may show two siblings the same time, so the random ID sets them apart.
        return Math.max(floor, reached)
                + BLIND_JUMP_MIN
                + Math.floorMod(id, SHORT_BLIND_JUMP_SPREAD);
    }

    /**
     * Whether {@code revision} looks like one from a jump that a store at {@code current} lacks.
     */
    public static boolean isFromLaterJump(long revision, long current) {
        return revision > SHORT_REVISION_MIN
                && revision < MICROSECONDS_MAX - 1 // JavaScript's largest integer means no limit.
                && revision - current > FUTURE_REVISIONS_MAX;
    }
}
