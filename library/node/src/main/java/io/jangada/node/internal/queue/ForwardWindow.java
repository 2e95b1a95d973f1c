package io.jangada.node.internal.queue;

import java.util.ArrayDeque;

/**
 * Flow control for the commands that a follower forwards. A leader drops those that its WAL's queue
 * has no room for, so the follower keeps a burst until its earlier commands are applied. Owned by
 * the driver.
 */
public final class ForwardWindow {
    /** No window is full with less. */
    public static final long BYTES_MIN = 512 << 10;

    private static final int WINDOWS_PER_QUEUE = 4;

    private record Batch(long lastSequence, long bytes, long deadline) {}

    private final long bytesMax;
    private final ArrayDeque<Batch> inFlight = new ArrayDeque<>();
    private long bytes;
    private boolean probeAllowed;

    /**
     * @param queueBytesMax the size of this member's WAL queue, which stands for the leader's
     */
    public ForwardWindow(long queueBytesMax) {
        this.bytesMax = Math.max(BYTES_MIN, queueBytesMax / WINDOWS_PER_QUEUE);
    }

    /** Counts a batch until its last proposal is applied or has reached {@code deadline}. */
    public void add(long lastSequence, long batchBytes, long deadline) {
        inFlight.add(new Batch(lastSequence, batchBytes, deadline));
        bytes += batchBytes;
        probeAllowed = false;
    }

    /** Stops counting the batches that are applied, overtaken or expired. */
    public void advance(long appliedSequence, long now) {
        while (!inFlight.isEmpty()
                && (inFlight.element().lastSequence <= appliedSequence
                        || inFlight.element().deadline <= now)) {
            bytes -= inFlight.remove().bytes;
        }
    }

    /** Call this when the batches may be lost, so that they can be sent again. */
    public void clear() {
        inFlight.clear();
        bytes = 0;
    }

    /** Lets one more batch pass. A leader that is only slow must not get a second window. */
    public void allowProbe() {
        probeAllowed = true;
    }

    public boolean isFull() {
        return bytes >= bytesMax && !probeAllowed;
    }
}
