package io.jangada.database.consistency;

import java.time.Duration;

/**
 * When a member requests consistency checks. It takes part in those of others whatever its policy.
 *
 * @param interval the time between two checks while the member leads; zero for none
 * @param compactionInterval the same, but only if the store was compacted in between; zero for none
 * @param atStart whether the member serves nothing after its start until a check has ended
 * @param timeout the least time that the member waits for the other members' hashes
 * @param bytesPerSecond how fast the member hashes, unless some member is waiting for the result
 */
public record CheckPolicy(
        Duration interval,
        Duration compactionInterval,
        boolean atStart,
        Duration timeout,
        long bytesPerSecond) {
    public CheckPolicy {
        if (interval.isNegative() || compactionInterval.isNegative()) {
            throw new IllegalArgumentException(
                    "interval and compactionInterval must not be negative, were %s and %s"
                            .formatted(interval, compactionInterval));
        }
        if (!timeout.isPositive() || bytesPerSecond <= 0) {
            throw new IllegalArgumentException(
                    "timeout and bytesPerSecond must be positive, were %s and %d"
                            .formatted(timeout, bytesPerSecond));
        }
    }
}
