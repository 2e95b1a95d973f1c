package io.jangada.playground.cluster;

/**
 * What the user chooses for a run. The constructor throws {@link IllegalArgumentException} for a
 * value that is out of range.
 *
 * @param seed determines the election timeouts, the latencies and the lost messages
 * @param servers the number of voters at the start
 * @param diskMillis how long a write takes to become durable
 * @param lossPercent the share of messages that the network loses
 */
public record ClusterSettings(long seed, int servers, int diskMillis, int lossPercent) {
    /** The most servers in a run, including those that are added. */
    public static final int SERVERS_MAX = 8;

    public ClusterSettings {
        requireRange("the seed", seed, 0, 999_999_999);
        requireRange("the number of servers", servers, 1, 7);
        requireRange("the disk's write time in milliseconds", diskMillis, 1, 40);
        requireRange("the message loss in percent", lossPercent, 0, 50);
    }

    private static void requireRange(String what, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    "%s must be between %d and %d, was %d".formatted(what, min, max, value));
        }
    }
}
