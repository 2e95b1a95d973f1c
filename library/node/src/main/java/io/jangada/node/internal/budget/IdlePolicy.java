package io.jangada.node.internal.budget;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * What a member spends on timers and caches between requests. {@link Long#MAX_VALUE} means never.
 *
 * @param hintPauseNanos the pause between two writes of the commit hint; a killed member's hint is
 *     about this old
 * @param scrubPauseNanos the pause before each pass over the newest snapshot
 * @param lowSpacePollNanos how often the snapshot worker looks for files to delete while disk space
 *     is low
 * @param cacheTailBytes what the entry cache keeps, so that a new leader can serve a follower that
 *     is slightly behind; negative to keep not even empty entries
 * @param cacheIdleTicks after so many ticks without an append, the cache drops all durable entries
 */
public record IdlePolicy(
        long hintPauseNanos,
        long scrubPauseNanos,
        long lowSpacePollNanos,
        long cacheTailBytes,
        long cacheIdleTicks) {
    static final IdlePolicy STANDALONE =
            new IdlePolicy(
                    MILLISECONDS.toNanos(10),
                    SECONDS.toNanos(1),
                    MILLISECONDS.toNanos(50),
                    1 << 20,
                    Long.MAX_VALUE);

    /** Ten ticks are longer than a commit takes, and end before the member goes quiet. */
    static final IdlePolicy HOSTED =
            new IdlePolicy(MILLISECONDS.toNanos(500), MINUTES.toNanos(10), Long.MAX_VALUE, -1, 10);

    public boolean pollsLowSpace() {
        return lowSpacePollNanos != Long.MAX_VALUE;
    }
}
