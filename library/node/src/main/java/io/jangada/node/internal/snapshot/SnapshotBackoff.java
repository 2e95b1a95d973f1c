package io.jangada.node.internal.snapshot;

/** The pause after a failed snapshot, which doubles with each failure. Owned by the driver. */
final class SnapshotBackoff {
    /** The longest pause is 64 times the first. */
    private static final int DOUBLINGS_MAX = 6;

    /** After this many failures in a row, another member should lead and send its snapshot. */
    private static final int FAILURES_BEFORE_HAND_OVER = 3;

    private final long firstPauseNanos;
    private long failures;
    private long pausedAtNanos;

    SnapshotBackoff(long firstPauseNanos) {
        this.firstPauseNanos = firstPauseNanos;
    }

    void onFailure(long now) {
        failures++;
        restartPause(now);
    }

    void restartPause(long now) {
        pausedAtNanos = now;
    }

    void reset() {
        failures = 0;
    }

    /** The number of failures since the last {@link #reset}. */
    long failures() {
        return failures;
    }

    boolean keepsFailing() {
        return failures >= FAILURES_BEFORE_HAND_OVER;
    }

    boolean isPausing(long now) {
        return failures > 0
                && now - pausedAtNanos < (firstPauseNanos << Math.min(failures - 1, DOUBLINGS_MAX));
    }
}
