package io.jangada.frontend.memory;

/**
 * Divides {@link HeapShare#RAFT} between the node's queues. A member needs them for writes that
 * other members have admitted, so they are outside the account.
 *
 * <p>The results are lengths of payloads. A payload takes up to twice its length of the heap: see
 * {@link HeapCost}. Each queue also admits one entry beyond its limit. A follower that loads a
 * snapshot has its chunks in the place of entries.
 */
public record RaftShare(long heapBytes) {
    static final int HEAP_BYTES_PER_PAYLOAD_BYTE = 2;

    /** Holds the four snapshot chunks that a peer requests at a time, with their headers. */
    private static final long SEND_QUEUE_BYTES_MIN = 5 << 20;

    /** Entries that are received or proposed, and not yet on disk. */
    public long unwrittenBytes() {
        return eighths(5);
    }

    /** The log's cache. It includes the unwritten entries, which displace the others. */
    public long cachedBytes() {
        return unwrittenBytes();
    }

    /**
     * Entries in flight to one follower. They take memory of their own only for followers that are
     * behind the cache, and the cluster commits without at most half of its members.
     */
    public long windowBytes(int members) {
        return eighths(2) / Math.max(1, members / 2);
    }

    /** Frames that wait for one connection. Only retransmissions to a stalled peer reach this. */
    public long sendQueueBytes() {
        return Math.max(SEND_QUEUE_BYTES_MIN, unwrittenBytes());
    }

    /** Committed entries that wait for the apply thread. */
    public long unappliedBytes() {
        return eighths(1);
    }

    private long eighths(int count) {
        return heapBytes / HEAP_BYTES_PER_PAYLOAD_BYTE / 8 * count;
    }
}
