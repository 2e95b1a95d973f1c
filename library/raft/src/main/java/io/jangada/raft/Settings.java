package io.jangada.raft;

import io.jangada.raft.internal.check.Check;

/**
 * The timeouts and limits of the Raft core. All values must be positive; the constructor throws
 * {@link IllegalStateException} otherwise.
 *
 * @param electionTimeoutMin the minimum election timeout in nanoseconds; each timeout is drawn from
 *     [min, 2 × min)
 * @param heartbeat the heartbeat interval in nanoseconds; at most a third of {@code
 *     electionTimeoutMin}
 * @param appendBytesMax the most payload bytes in one AppendEntries; a larger entry is sent alone
 * @param appendEntriesMax the most entries in one AppendEntries
 * @param windowMessagesMax the most AppendEntries messages in flight to one follower
 * @param windowBytesMax the most payload bytes in flight to one follower; one large entry may
 *     exceed it
 * @param uncommittedBytesMax the most uncommitted payload bytes before the leader rejects proposals
 * @param readsMax the most reads that may be pending at one server
 * @param heldMessagesMax the most messages held until the hard state is durable; beyond it the
 *     oldest is dropped
 */
public record Settings(
        long electionTimeoutMin,
        long heartbeat,
        int appendBytesMax,
        int appendEntriesMax,
        int windowMessagesMax,
        long windowBytesMax,
        long uncommittedBytesMax,
        int readsMax,
        int heldMessagesMax) {

    private static final long MILLISECOND = 1_000_000;

    public Settings {
        requirePositive("the heartbeat interval in nanoseconds", heartbeat);
        Check.that(
                electionTimeoutMin >= 3 * heartbeat,
                "the election timeout must be at least three heartbeat intervals, but was "
                        + electionTimeoutMin
                        + " ns with a heartbeat interval of "
                        + heartbeat
                        + " ns");
        requirePositive("appendBytesMax", appendBytesMax);
        requirePositive("appendEntriesMax", appendEntriesMax);
        requirePositive("windowMessagesMax", windowMessagesMax);
        requirePositive("windowBytesMax", windowBytesMax);
        requirePositive("uncommittedBytesMax", uncommittedBytesMax);
        requirePositive("readsMax", readsMax);
        requirePositive("heldMessagesMax", heldMessagesMax);
    }

    private static void requirePositive(String name, long value) {
        if (value <= 0) {
            throw new IllegalStateException(name + " must be positive, was " + value);
        }
    }

    /**
     * Returns settings with the given times and the default limits: 1 MiB and 4,096 entries per
     * AppendEntries, 8 messages and 4 MiB in flight per follower, 64 MiB uncommitted, 4,096 pending
     * reads and 1,024 held messages.
     */
    public static Settings of(int heartbeatMillis, int electionTimeoutMillis) {
        return new Settings(
                electionTimeoutMillis * MILLISECOND,
                heartbeatMillis * MILLISECOND,
                1 << 20,
                4096,
                8,
                4 << 20,
                64 << 20,
                4096,
                1024);
    }
}
