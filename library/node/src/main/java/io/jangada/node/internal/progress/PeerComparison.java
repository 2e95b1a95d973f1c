package io.jangada.node.internal.progress;

import io.jangada.node.internal.wire.ProgressMessage.PeerProgress;

import org.jspecify.annotations.Nullable;

/**
 * Compares this member's progress with that of the other voters. Time alone cannot tell a sick
 * member from a large command, but a large command holds up all members.
 *
 * <p>A follower learns of the others from its leader's reports. Without a recent one it assumes
 * that they do better, because it may be cut off. Owned by the driver.
 */
final class PeerComparison {
    /** A leader reports once in an election timeout. */
    private static final int VALID_TIMEOUTS = 2;

    private final long timeoutNanos;
    private @Nullable PeerProgress others;
    private long ageNanos;

    /** The time since the others' applied index last rose. */
    private long standstillNanos;

    /** Whether they were getting work done when last observed. */
    private boolean advancing;

    PeerComparison(long electionTimeoutNanos) {
        this.timeoutNanos = electionTimeoutNanos;
    }

    /** Takes the latest knowledge of the others, which is null if there is none. */
    void observe(@Nullable PeerProgress latest) {
        if (latest == null || others == null || latest.appliedIndex() > others.appliedIndex()) {
            standstillNanos = 0;
        }
        advancing = standstillNanos < timeoutNanos / 2;
        others = latest;
        ageNanos = 0;
    }

    /** Called at every tick. */
    void update(long elapsedNanos) {
        ageNanos += elapsedNanos;
        standstillNanos += elapsedNanos;
        if (ageNanos >= VALID_TIMEOUTS * timeoutNanos) {
            others = null;
        }
    }

    /** A voter that has got further and is now held up too serves no better. */
    boolean isAnyAheadOf(long appliedIndex) {
        return others == null
                || (others.appliedIndex() > appliedIndex && (advancing || others.anyKeepsUp()));
    }

    /** Whether another voter does better than a state machine that is stuck after this index. */
    boolean isAnyBetterThanStuckAt(long appliedIndex) {
        return isAnyAheadOf(appliedIndex) || (others != null && others.anyKeepsUp());
    }

    boolean hasAnySpace() {
        return others == null || others.leaderHasSpace();
    }
}
