package io.jangada.node.storage;

import java.time.Duration;

/**
 * How a member reads its write-ahead log back in the background, so that damage is found while
 * other members still have intact copies (R18).
 *
 * @param interval the pause before each pass over the log, at most 365 days; zero turns scrubbing
 *     off
 * @param bytesPerSecond the rate at which a pass reads; positive
 */
public record ScrubPolicy(Duration interval, long bytesPerSecond) {
    /** A pass every ten minutes, at 4 MiB a second. */
    public static final ScrubPolicy DEFAULT = new ScrubPolicy(Duration.ofMinutes(10), 4 << 20);

    /** No scrubbing. */
    public static final ScrubPolicy OFF = new ScrubPolicy(Duration.ZERO, 1);

    /**
     * Validates the values.
     *
     * @throws IllegalArgumentException if one is out of range
     */
    public ScrubPolicy {
        if (interval.isNegative() || interval.compareTo(Duration.ofDays(365)) > 0) {
            throw new IllegalArgumentException(
                    "the scrub interval must be from 0 to 365 days, was " + interval);
        }
        if (bytesPerSecond <= 0) {
            throw new IllegalArgumentException(
                    "bytesPerSecond must be positive, was " + bytesPerSecond);
        }
    }
}
