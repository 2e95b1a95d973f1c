package io.jangada.standby.state;

/**
 * A standby's latest planned promotion. It is replicated before the source is fenced, so that any
 * later leader finishes it, or lifts its fence.
 *
 * @param fenceId the fence that it raises at the source: 48 random bits that all attempts of one
 *     standby share, and a counter; 0 before the first attempt
 * @param isActive false once it has been given up
 * @param isSwitchover whether the source is to follow this cluster afterwards
 */
public record Attempt(long fenceId, boolean isActive, boolean isSwitchover)
        implements StandbyState.Part {
    public static final Attempt NONE = new Attempt(0, false, false);

    private static final int COUNTER_BITS = 16;
    private static final long COUNTER_MAX = (1 << COUNTER_BITS) - 1;

    /** Returns the ID of the first fence of a new owner. */
    public static long firstFenceId(long random) {
        return (random & Long.MAX_VALUE & ~COUNTER_MAX) | 1;
    }

    /** Whether both fences have one owner, and {@code id} is not the newer one. */
    public static boolean isAtMost(long id, long other) {
        return id >>> COUNTER_BITS == other >>> COUNTER_BITS && id <= other;
    }

    public Attempt next(long random, boolean switchover) {
        boolean continues = fenceId != 0 && (fenceId & COUNTER_MAX) < COUNTER_MAX;
        return new Attempt(continues ? fenceId + 1 : firstFenceId(random), true, switchover);
    }

    /** Whether the fence belongs to an attempt that can no longer promote this standby. */
    public boolean hasGivenUp(long id) {
        return isAtMost(id, fenceId) && (id != fenceId || !isActive);
    }

    Attempt givenUp() {
        return new Attempt(fenceId, false, isSwitchover);
    }
}
