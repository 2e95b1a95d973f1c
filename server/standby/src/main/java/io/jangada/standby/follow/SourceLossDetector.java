package io.jangada.standby.follow;

import io.jangada.standby.state.SourceMark;

import java.time.Duration;

/**
 * Finds on any member that the store is no longer known to be current. A new mark in the log shows
 * that the source has responded, and counts once the store has its revision. No two hosts' clocks
 * are compared. One thread updates it, and any may ask.
 */
final class SourceLossDetector {
    /**
     * Covers the 5 s between marks, 10 s for a source's member that hangs, and the next session.
     */
    static final Duration PATIENCE = Duration.ofSeconds(20);

    private SourceMark seen = SourceMark.NONE;
    private long seenNanos;
    private long confirmedNanos;
    private boolean wasExpecting;
    private volatile boolean isLost;

    /**
     * @param isExpecting whether the store has data that only a source can keep current
     */
    void update(boolean isExpecting, SourceMark mark, long revision, long nowNanos) {
        // After a rejoin, the new source may be below the old one.
        boolean isReached = revision >= Math.min(seen.revision(), mark.revision());
        if (isReached) {
            confirmedNanos = seenNanos;
        }
        if (!wasExpecting || (isReached && !mark.equals(seen))) {
            seen = mark;
            seenNanos = nowNanos;
            confirmedNanos = wasExpecting ? confirmedNanos : nowNanos;
        }
        wasExpecting = isExpecting;
        isLost = isExpecting && nowNanos - confirmedNanos >= PATIENCE.toNanos();
    }

    boolean isLost() {
        return isLost;
    }
}
