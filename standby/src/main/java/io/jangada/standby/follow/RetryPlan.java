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

    private Approach approach = Approach.WATCH;
    private Duration pause = Duration.ZERO;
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
                    case COMPACTED -> Approach.COPY;
                    case UNWATCHABLE ->
                            before == Approach.WATCH ? Approach.WATCH_IN_FRAGMENTS : Approach.COPY;
                    case FAILED, OTHER_CLUSTER, DIVERGED, REFUSED -> before;
                };
        if (approach != before) {
            return Duration.ZERO;
        }
        Duration max = wasCopying ? PAUSE_AFTER_COPY_MAX : PAUSE_MAX;
        pause =
                Duration.ofNanos(
                        Math.clamp(2 * pause.toNanos(), PAUSE_MIN.toNanos(), max.toNanos()));
        return pause;
    }
}
