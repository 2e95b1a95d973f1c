package io.jangada.node.internal.snapshot;

import io.jangada.node.SnapshotPolicy;
import io.jangada.node.internal.apply.SnapshotTrigger;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tracks the bytes of applied log entries, to decide how far the log may be compacted after a
 * snapshot. It also decides when a snapshot is due by elapsed time. Owned by the driver.
 */
final class LogRetention {
    /**
     * The retained log is covered by about this many samples, so that not every entry needs one.
     */
    private static final int SAMPLES = 256;

    /** The total bytes applied up to and including {@code index}. */
    private record Sample(long index, long bytes) {}

    private final SnapshotPolicy policy;

    /** The total bytes applied, by index. */
    private final TreeMap<Long, Long> samples = new TreeMap<>();

    private long sampledBytes;
    private Sample latest;

    /** Whether older samples have been discarded. */
    private boolean samplesDropped;

    private long snapshotIndex;
    private long snapshotAtNanos = Long.MIN_VALUE;

    /** Starts after a snapshot at {@code index}, which is 0 if there is none. */
    LogRetention(SnapshotPolicy policy, long index) {
        this.policy = policy;
        this.latest = new Sample(index, 0);
        this.snapshotIndex = index;
        addSample();
    }

    /**
     * Records that the log is applied up to {@code index}, with {@code payloadBytes} applied since
     * the last call.
     */
    void onApplied(long index, long payloadBytes) {
        if (index <= latest.index()) {
            return; // A stale report from before a snapshot was restored.
        }
        long entries = index - latest.index();
        latest =
                new Sample(
                        index,
                        latest.bytes()
                                + payloadBytes
                                + entries * SnapshotTrigger.ENTRY_OVERHEAD_BYTES);
        long spacingBytes = Math.max(policy.keepBytes(), policy.bytes() / 8) / SAMPLES;
        if (latest.bytes() - sampledBytes > spacingBytes) {
            addSample();
        }
    }

    private void addSample() {
        sampledBytes = latest.bytes();
        samples.put(latest.index(), sampledBytes);
        while (samples.size() > 1
                && sampledBytes - samples.higherEntry(samples.firstKey()).getValue()
                        >= trackedBytesMax()) {
            samples.pollFirstEntry();
            samplesDropped = true;
        }
    }

    /**
     * The bytes that the samples must span: this much may be applied before a snapshot is complete.
     */
    private long trackedBytesMax() {
        return 2 * policy.bytes() + policy.keepBytes();
    }

    /** Returns whether a snapshot is due by elapsed time. The first call starts the timer. */
    boolean checkSnapshotDue(long nowNanos) {
        if (snapshotAtNanos == Long.MIN_VALUE) {
            snapshotAtNanos = nowNanos;
        }
        return latest.index() > snapshotIndex && nowNanos - snapshotAtNanos >= policy.time();
    }

    /**
     * Valid after the first {@link #checkSnapshotDue}; {@link Long#MAX_VALUE} if none will be due.
     */
    long nanosUntilSnapshot(long nowNanos) {
        return latest.index() > snapshotIndex
                ? policy.time() - (nowNanos - snapshotAtNanos)
                : Long.MAX_VALUE;
    }

    /** Records that a snapshot at {@code index} was requested or is being written. */
    void onSnapshotStarted(long index, long nowNanos) {
        snapshotIndex = Math.max(snapshotIndex, index);
        snapshotAtNanos = nowNanos;
    }

    /** Records that a received snapshot replaced the log up to {@code index}. */
    void onRestored(long index) {
        latest = new Sample(index, latest.bytes());
        snapshotIndex = index;
        samples.clear();
        samplesDropped = false;
        addSample();
    }

    /**
     * Returns the approximate bytes applied after {@code index}, counted as {@link SnapshotTrigger}
     * counts them.
     */
    long bytesAfter(long index) {
        return latest.bytes() - samples.floorEntry(Math.max(index, samples.firstKey())).getValue();
    }

    int sampleCount() {
        return samples.size();
    }

    /**
     * Returns the index up to which the log may be compacted, given a snapshot at {@code index}.
     */
    long compactionIndex(long index) {
        SortedMap<Long, Long> covered = samples.headMap(index, true);
        long compactTo = policy.keepBytes() == 0 ? index : 0;
        if (samplesDropped) { // The snapshot took so long that entries before the samples are old
            // enough.
            compactTo = Math.max(compactTo, Math.min(index, samples.firstKey()));
        }
        for (var sample : covered.entrySet()) {
            if (covered.lastEntry().getValue() - sample.getValue() >= policy.keepBytes()) {
                compactTo = sample.getKey();
            }
        }
        return Math.max(compactTo, index - policy.keepEntries());
    }
}
