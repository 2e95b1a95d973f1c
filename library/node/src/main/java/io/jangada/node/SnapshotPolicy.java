package io.jangada.node;

import io.jangada.raft.internal.check.Check;

/**
 * Configures when a member takes a snapshot of its state machine, and how much log it keeps
 * afterwards.
 *
 * <p>A snapshot is taken at whichever of {@code bytes}, {@code entries} and {@code time} is reached
 * first. Use the same {@code bytes} and {@code entries} on all members: they then take snapshots at
 * the same indexes, and a download can continue from another member. A member whose disk is nearly
 * full takes a snapshot earlier and keeps less log.
 *
 * <p>For a {@link DurableStateMachine} the same settings apply to checkpoints, with {@code bytes}
 * capped at 32 MiB and {@code entries} independent of the state's size.
 *
 * @param bytes the payload bytes of log between two snapshots, counting 64 extra bytes for each
 *     entry. A member also takes a snapshot when its write-ahead log has grown by this many bytes
 *     on disk (at least 256 KiB), which happens much sooner when small entries are written one at a
 *     time
 * @param entries the number of entries between two snapshots. It applies only once those entries
 *     amount to a sixteenth of {@link StateMachine#snapshotBytes}
 * @param time the nanoseconds between two snapshots, provided that something was applied in between
 * @param keepBytes the bytes of log to keep before a snapshot, counted as for {@code bytes} or on
 *     disk, so that a follower that was briefly away can catch up from the log
 * @param keepEntries the most entries to keep before a snapshot
 * @param bytesPerSecond the rate limit for writing and verifying this member's own snapshots, which
 *     leaves the rest of the disk to the log. A download is not limited by it, and may use the disk
 *     half of the time
 * @param fetchTimeout the nanoseconds to wait for a snapshot chunk before requesting it again, from
 *     another member if possible
 */
public record SnapshotPolicy(
        long bytes,
        long entries,
        long time,
        long keepBytes,
        long keepEntries,
        long bytesPerSecond,
        long fetchTimeout) {

    private static final long SECOND = 1_000_000_000;

    /**
     * A snapshot after 256 MiB, 1,000,000 entries or one hour, written at 64 MiB/s. It keeps 32 MiB
     * of log or 100,000 entries, whichever is less, and repeats a chunk request after one second.
     */
    public static final SnapshotPolicy DEFAULT =
            new SnapshotPolicy(
                    256L << 20, 1_000_000, 3600 * SECOND, 32L << 20, 100_000, 64L << 20, SECOND);

    /**
     * Validates the settings.
     *
     * @throws IllegalStateException if {@code keepBytes} or {@code keepEntries} is negative, or
     *     another setting is not positive
     */
    public SnapshotPolicy {
        Check.that(bytes > 0, "bytes between snapshots must be positive, was " + bytes);
        Check.that(entries > 0, "entries between snapshots must be positive, was " + entries);
        Check.that(time > 0, "time between snapshots must be positive, was " + time + " ns");
        Check.that(keepBytes >= 0, "keepBytes must not be negative, was " + keepBytes);
        Check.that(keepEntries >= 0, "keepEntries must not be negative, was " + keepEntries);
        Check.that(bytesPerSecond > 0, "bytesPerSecond must be positive, was " + bytesPerSecond);
        Check.that(fetchTimeout > 0, "fetchTimeout must be positive, was " + fetchTimeout + " ns");
    }
}
