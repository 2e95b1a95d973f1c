package io.jangada.node.storage;

import io.jangada.node.internal.storage.WriteAheadLog;
import io.jangada.raft.internal.check.Check;

/**
 * Size limits of the write-ahead log, in bytes except for {@code fetchesMax}. The constructors
 * throw {@link IllegalStateException} for a value out of range.
 *
 * @param segmentBytes size of a segment file; a multiple of 4096, at most 1 GiB, and at least
 *     {@code identifierBytes + payloadBytesMax + 12288}
 * @param identifierBytes the part of a segment that holds record identifiers; a positive multiple
 *     of 4096
 * @param payloadBytesMax the largest payload of an entry; less than 16 MiB
 * @param queueBytesMax queued bytes above which {@link WriteAheadLog#full} is true; positive
 * @param batchBytesMax the largest write, unless a single entry is larger; at least 4096
 * @param recentBytesMax the most payload bytes of written entries that are cached in memory
 * @param fetchesMax the number of fetches that may be queued; positive
 * @param chunkBytes size of a snapshot chunk; at most 16 MiB
 */
public record Limits(
        long segmentBytes,
        long identifierBytes,
        int payloadBytesMax,
        long queueBytesMax,
        int batchBytesMax,
        long recentBytesMax,
        int fetchesMax,
        int chunkBytes) {
    private static final int CHUNK_BYTES = 1 << 20;

    /**
     * Segments of 64 MiB with 8 MiB for identifiers, payloads up to 8 MiB, a queue of 16 MiB,
     * batches of 4 MiB, a cache of 32 MiB, 64 fetches and chunks of 1 MiB.
     */
    public static final Limits DEFAULT =
            new Limits(64 << 20, 8 << 20, 8 << 20, 16 << 20, 4 << 20, 32 << 20, 64);

    /** Creates limits with snapshot chunks of 1 MiB. */
    public Limits(
            long segmentBytes,
            long identifierBytes,
            int payloadBytesMax,
            long queueBytesMax,
            int batchBytesMax,
            long recentBytesMax,
            int fetchesMax) {
        this(
                segmentBytes,
                identifierBytes,
                payloadBytesMax,
                queueBytesMax,
                batchBytesMax,
                recentBytesMax,
                fetchesMax,
                CHUNK_BYTES);
    }

    public Limits {
        Check.that(
                segmentBytes % 4096 == 0,
                "segmentBytes must be a multiple of 4096, was " + segmentBytes);
        Check.that(
                segmentBytes <= 1 << 30, "segmentBytes must be at most 1 GiB, was " + segmentBytes);
        Check.that(
                identifierBytes % 4096 == 0 && identifierBytes > 0,
                "identifierBytes must be a positive multiple of 4096, was " + identifierBytes);
        Check.that(
                payloadBytesMax >= 0 && payloadBytesMax < 1 << 24,
                "payloadBytesMax must be at least 0 and less than 16 MiB, was " + payloadBytesMax);
        long segmentBytesMin = 4096 + identifierBytes + payloadBytesMax + 8192;
        Check.that(
                segmentBytes >= segmentBytesMin,
                "segmentBytes must be at least %d to hold the largest entry, was %d"
                        .formatted(segmentBytesMin, segmentBytes));
        Check.that(queueBytesMax > 0, "queueBytesMax must be positive, was " + queueBytesMax);
        Check.that(
                batchBytesMax >= 4096, "batchBytesMax must be at least 4096, was " + batchBytesMax);
        Check.that(
                recentBytesMax >= 0, "recentBytesMax must not be negative, was " + recentBytesMax);
        Check.that(fetchesMax > 0, "fetchesMax must be positive, was " + fetchesMax);
        Check.that(
                chunkBytes > 0 && chunkBytes <= 16 << 20,
                "chunkBytes must be positive and at most 16 MiB, was " + chunkBytes);
    }
}
