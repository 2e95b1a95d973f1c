package io.jangada.node.internal.wal;

import io.jangada.node.internal.disk.DualCopyFile;
import io.jangada.node.internal.disk.FailStopLatch;
import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.MetadataBlock;
import io.jangada.node.internal.disk.StorageId;
import io.jangada.node.internal.disk.WriteTimer;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Journal;
import io.jangada.node.storage.Lane;
import io.jangada.raft.HardState;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;

/**
 * Persists the current term and vote in two copies. Runs on {@link Lane#VOTE}. It writes and fsyncs
 * one copy, then the other, and only then reports, so losing either copy loses nothing.
 *
 * <p>The queue is concurrent because the Raft thread fills it.
 */
public final class VoteFile {
    public static final String FILE = "vote";

    private final Disk disk;
    private final StorageId storageId;
    private final FailStopLatch latch;
    private final Journal.Listener listener;
    private final WriteTimer writeTimer;
    private final Queue<HardState> queue = new ConcurrentLinkedQueue<>();
    private List<HardState> saving = List.of();
    private long sequence;
    private volatile long durableSequence;

    public VoteFile(
            Disk disk,
            StorageId storageId,
            FailStopLatch latch,
            Journal.Listener listener,
            long sequence,
            LongSupplier nanoTime) {
        this.disk = disk;
        this.storageId = storageId;
        this.latch = latch;
        this.listener = listener;
        this.sequence = sequence;
        this.writeTimer = new WriteTimer(nanoTime);
        this.durableSequence = sequence;
    }

    /**
     * The contents of one copy.
     *
     * @param watermark a log record ordinal that was durable when this was written
     */
    public record Content(HardState hardState, long watermark) {
        public static final int BYTES = 24;

        ByteBuffer encode() {
            ServerId vote = hardState.votedFor();
            return ByteBuffer.allocate(BYTES)
                    .putLong(hardState.currentTerm())
                    .putLong(vote == null ? 0 : vote.value())
                    .putLong(watermark)
                    .flip();
        }

        public static Content decode(ByteBuffer body) {
            long term = body.getLong(0);
            long vote = body.getLong(8);
            return new Content(
                    new HardState(term, vote == 0 ? null : new ServerId(vote)), body.getLong(16));
        }
    }

    public static DualCopyFile.Contents toContents(
            StorageId storageId, long sequence, Content content) {
        return new DualCopyFile.Contents(
                MetadataBlock.Kind.VOTE, FileLayout.VERSION, storageId, sequence, content.encode());
    }

    public void save(HardState hardState) {
        queue.add(hardState);
        listener.due(Lane.VOTE);
    }

    /** How long the two writes in flight have taken so far; 0 if there are none. */
    public long writeInFlightNanos(long now) {
        return writeTimer.elapsedNanos(now);
    }

    /** The last sequence number of which both copies were fsynced. */
    long durableSequence() {
        return durableSequence;
    }

    public boolean doWork(long durable) {
        if (!saving.isEmpty() || queue.isEmpty() || latch.hasFailed()) {
            return false;
        }
        saving = new ArrayList<>();
        for (HardState next = queue.poll(); next != null; next = queue.poll()) {
            saving.add(next);
        }
        writeTimer.start();
        // A later state implies every promise of an earlier one, so only the last is written.
        write(0, new Content(saving.getLast(), durable));
        return true;
    }

    private void write(int copy, Content content) {
        MetadataBlock block = toContents(storageId, sequence + 1, content).block(copy);
        Disk.Piece piece = new Disk.Piece((long) copy * MetadataBlock.BYTES, block.encode());
        disk.submit(
                new Disk.Operation.Write(FILE, List.of(piece)),
                failure -> onWritten(copy, content, failure));
    }

    private void onWritten(int copy, Content content, @Nullable IOException failure) {
        if (latch.hasFailed()) {
            return;
        }
        if (failure != null) {
            latch.fail("write or fsync of " + FILE + " failed", failure);
            return;
        }
        if (copy == 0) {
            write(1, content);
            return;
        }
        writeTimer.stop();
        sequence++;
        durableSequence = sequence;
        List<HardState> saved = saving;
        saving = List.of();
        saved.forEach(listener::saved);
        if (!queue.isEmpty()) {
            listener.due(Lane.VOTE);
        }
    }
}
