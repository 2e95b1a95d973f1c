package io.jangada.standby.follow;

import io.jangada.standby.follow.FollowSession.Approach;
import io.jangada.standby.source.StandbyException;

import java.time.Duration;

/** Decides when and how the next session begins after one has failed. */
final class RetryPlan {
    private static final Duration PAUSE_MIN = Duration.ofMillis(100);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(3);

    /** A snapshot is costly for the source. */
    private static final Duration PAUSE_AFTER_COPY_MAX = Duration.ofMinutes(1);

    private static final Duration PAUSE_AFTER_OUTRUN_MIN = Duration.ofSeconds(2);

    private Approach approach = Approach.WATCH;
    private Duration pause = Duration.ZERO;

    /** Grows although each copy moves the revision. */
    private Duration pauseAfterOutrun = Duration.ZERO;

    private long failedAtRevision = -1;

    Approach approach() {
        return approach;
    }

    /** Returns the pause before the next session. */
    Duration onFailure(StandbyException failure, long revision, boolean wasCopying) {
        if (revision != failedAtRevision) {
            failedAtRevision = revision;
            approach = Approach.WATCH;
            pause = Duration.ZERO;
        }
        Approach before = approach;
        approach =
                switch (failure.kind()) {
                    case COMPACTED, BEHIND, OUTRUN -> Approach.COPY;
                    case UNWATCHABLE ->
                            before == Approach.WATCH ? Approach.WATCH_IN_FRAGMENTS : Approach.COPY;
                    case FAILED, OTHER_CLUSTER, DIVERGED, REFUSED -> before;
                };
        if (failure.kind() == StandbyException.Kind.OUTRUN) {
            pauseAfterOutrun =
                    doubled(pauseAfterOutrun, PAUSE_AFTER_OUTRUN_MIN, PAUSE_AFTER_COPY_MAX);
            return pauseAfterOutrun;
        }
        if (approach != before) {
            return Duration.ZERO;
        }
        pause = doubled(pause, PAUSE_MIN, wasCopying ? PAUSE_AFTER_COPY_MAX : PAUSE_MAX);
        return pause;
    }

    void onCaughtUp() {
        pauseAfterOutrun = Duration.ZERO;
    }

    /** Whether a copy has been outrun, and the standby has not caught up since. */
    boolean isOutrun() {
        return !pauseAfterOutrun.isZero();
    }

    private static Duration doubled(Duration pause, Duration min, Duration max) {
        return Duration.ofNanos(Math.clamp(2 * pause.toNanos(), min.toNanos(), max.toNanos()));
    }
}
