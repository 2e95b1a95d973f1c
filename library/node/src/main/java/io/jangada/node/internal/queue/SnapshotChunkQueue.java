package io.jangada.node.internal.queue;

import io.jangada.raft.Bytes;
import io.jangada.raft.Snapshot;

import org.jspecify.annotations.Nullable;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A bounded queue that carries the chunks of one snapshot from the snapshot thread to the apply
 * thread. It holds at most {@value #CAPACITY} chunks.
 */
public final class SnapshotChunkQueue {
    private static final int CAPACITY = 4;

    private final Snapshot snapshot;
    private final Runnable wakeConsumer;
    private final Runnable wakeProducer;
    private final Queue<Bytes> chunks = new ConcurrentLinkedQueue<>();
    private volatile boolean ended;
    private volatile boolean restSkipped;

    /**
     * @param wakeConsumer runs when a chunk or the end is available
     * @param wakeProducer runs when there is room again
     */
    public SnapshotChunkQueue(Snapshot snapshot, Runnable wakeConsumer, Runnable wakeProducer) {
        this.snapshot = snapshot;
        this.wakeConsumer = wakeConsumer;
        this.wakeProducer = wakeProducer;
    }

    public Snapshot snapshot() {
        return snapshot;
    }

    /** The last log index that the snapshot includes. */
    public long index() {
        return snapshot.lastIncludedIndex();
    }

    public boolean hasRoom() {
        return chunks.size() < CAPACITY;
    }

    public void put(Bytes chunk) {
        chunks.add(chunk);
        wakeConsumer.run();
    }

    /** Tells the producer that the consumer needs no more chunks. The end still follows. */
    public void skipRest() {
        restSkipped = true;
    }

    public boolean isRestSkipped() {
        return restSkipped;
    }

    /** Marks the end of the snapshot. */
    public void end() {
        ended = true;
        wakeConsumer.run();
    }

    /** Removes and returns the next chunk, or null if none is available yet. */
    public @Nullable Bytes poll() {
        Bytes chunk = chunks.poll();
        if (chunk != null) {
            wakeProducer.run();
        }
        return chunk;
    }

    /** Whether the end is marked and all chunks were taken. */
    public boolean isDrained() {
        return ended && chunks.isEmpty();
    }

    /** Drops the chunks that the consumer will not take. */
    public void clear() {
        chunks.clear();
    }
}
