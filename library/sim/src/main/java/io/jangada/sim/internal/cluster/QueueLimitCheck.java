package io.jangada.sim.internal.cluster;

import io.jangada.node.Config;
import io.jangada.node.internal.observe.QueueDepths;
import io.jangada.node.storage.Limits;
import io.jangada.raft.Settings;

import org.jspecify.annotations.Nullable;

/**
 * Checks a member's queue depths and buffer sizes against their limits (I22). A single item that is
 * larger than its limit is accepted into an empty queue. One message or batch can exceed a limit
 * that is checked before it is added.
 */
record QueueLimitCheck(Config config, Limits limits, int machines) {
    /** The bytes of a log record beyond its payload: header, checksum and padding. */
    private static final long RECORD_OVERHEAD_BYTES = 80;

    /** How many boots of each member the deduplication table keeps. */
    private static final int BOOTS_MAX = 64;

    private static final int READS_RESERVE = 256;

    /** How many entries are handed to the apply thread at once. */
    private static final int APPLY_BATCH_ENTRIES = 1024;

    /** Returns a description of the first exceeded limit, or null. */
    @Nullable String exceeded(QueueDepths depths) {

        return first(
                over("proposals", depths.proposals(), config.proposalsMax()),
                depths.proposals() == 1
                        ? null
                        : over(
                                "bytes of proposals",
                                depths.proposalBytes(),
                                config.proposalBytesMax()),
                over("reads", depths.reads(), config.readsMax() + READS_RESERVE),
                over("control frames", depths.controlFrames(), config.framesMax()),
                over("frames with entries", depths.appendFrames(), config.framesMax()),
                depths.appendFrames() == 1
                        ? null
                        : over("bytes of frames", depths.appendBytes(), config.frameBytesMax()),
                over("frames with chunks", depths.chunkFrames(), config.framesMax()),
                depths.chunkFrames() == 1
                        ? null
                        : over("bytes of chunks", depths.chunkBytes(), config.frameBytesMax()),
                over("bytes to apply", depths.applyBytes(), applyBytesMax()),
                over("bytes queued for the disk", depths.queuedBytes(), queuedBytesMax()),
                over(
                        "bytes in the entry cache",
                        depths.recentBytes(),
                        limits.recentBytesMax() + queuedBytesMax()),
                over(
                        "boots in the deduplication table",
                        depths.boots(),
                        BOOTS_MAX * (long) machines));
    }

    private long applyBytesMax() {
        return config.applyBytesMax()
                + Math.min(
                        APPLY_BATCH_ENTRIES * entryMax(),
                        limits.recentBytesMax() + queuedBytesMax());
    }

    private long entryMax() {
        return limits.payloadBytesMax() + RECORD_OVERHEAD_BYTES;
    }

    /**
     * A follower must accept everything that its leader can have in flight, even if its queue is
     * full.
     */
    private long queuedBytesMax() {
        Settings core = config.core();
        long message = Math.max(core.appendBytesMax(), entryMax());
        long window = Math.max(core.windowBytesMax(), message) + message;
        long records =
                RECORD_OVERHEAD_BYTES * core.appendEntriesMax() * (core.windowMessagesMax() + 1L);
        return limits.queueBytesMax() + window + records;
    }

    private static @Nullable String over(String what, long used, long bound) {
        return used <= bound ? null : "%d %s, but the limit is %d".formatted(used, what, bound);
    }

    private static @Nullable String first(@Nullable String... sentences) {
        for (String sentence : sentences) {
            if (sentence != null) {
                return sentence;
            }
        }
        return null;
    }
}
