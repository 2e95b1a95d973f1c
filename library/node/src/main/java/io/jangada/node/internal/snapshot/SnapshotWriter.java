package io.jangada.node.internal.snapshot;

import io.jangada.node.Image;
import io.jangada.node.internal.apply.SnapshotGuard;
import io.jangada.node.internal.budget.SharedRate;
import io.jangada.node.internal.storage.Snapshots;
import io.jangada.node.internal.storage.Snapshots.Outcome;
import io.jangada.raft.Bytes;
import io.jangada.raft.Snapshot;

import org.jspecify.annotations.Nullable;

import java.util.function.LongConsumer;

/** Writes and verifies this member's snapshots, one at a time. Owned by the snapshot thread. */
final class SnapshotWriter {
    /** A snapshot of this member that is being written to disk. */
    private static final class ActiveWrite {
        final Snapshot snapshot;
        final Image image;
        boolean fullyRead;
        long bytes;

        ActiveWrite(Snapshot snapshot, Image image) {
            this.snapshot = snapshot;
            this.image = image;
        }
    }

    private final Snapshots files;
    private final SharedRate.Share hostWriteRate;
    private final RateLimiter writeLimiter;

    /** Receives the index of each snapshot that is durable. */
    private final LongConsumer onWritten;

    private @Nullable ActiveWrite activeWrite;

    /**
     * The writes that ended without a snapshot, and those of them that ran out of space. Any thread
     * may read them.
     */
    private volatile long discardedWrites;

    private volatile long diskFullWrites;

    SnapshotWriter(
            Snapshots files,
            SharedRate.Share hostWriteRate,
            long bytesPerSecond,
            LongConsumer onWritten) {
        this.files = files;
        this.hostWriteRate = hostWriteRate;
        this.writeLimiter = new RateLimiter(bytesPerSecond);
        this.onWritten = onWritten;
    }

    boolean isActive() {
        return activeWrite != null;
    }

    /** The time until the host's rate limit allows the next step. */
    long waitNanos(long now) {
        return hostWriteRate.waitNanos(now);
    }

    void start(Snapshot snapshot, Bytes members, Image image, boolean checkpoint) {
        long index = snapshot.lastIncludedIndex();
        long term = snapshot.lastIncludedTerm();
        Outcome begun =
                checkpoint
                        ? files.beginCheckpoint(index, term, members)
                        : files.begin(index, term, members);
        if (begun == Outcome.DONE) {
            activeWrite = new ActiveWrite(snapshot, image);
        } else {
            image.close();
            countDiscardedWrite(begun == Outcome.NO_SPACE);
        }
    }

    /** Closes a snapshot that is not going to be written. */
    void discard(Image image) {
        image.close();
        countDiscardedWrite(false);
    }

    /** Does one step, and returns whether there was one. */
    boolean doWork(long now) {
        ActiveWrite write = activeWrite;
        if (write == null || !writeLimiter.refillAndCheck(now) || !hostWriteRate.tryAcquire(now)) {
            return false;
        }
        if (write.fullyRead) {
            // The verification pass is rate-limited like the write.
            writeLimiter.consume(files.chunkBytes());
            hostWriteRate.consume(Math.min(write.bytes, files.chunkBytes()));
            Outcome verified = files.doWork();
            switch (verified) {
                case MORE -> {}
                case DONE -> {
                    activeWrite = null;
                    onWritten.accept(write.snapshot.lastIncludedIndex());
                }
                case NO_SPACE, BAD, FAILED -> {
                    activeWrite = null;
                    countDiscardedWrite(verified == Outcome.NO_SPACE);
                }
            }
            return true;
        }
        Bytes chunk;
        try {
            chunk = write.image.next();
        } catch (SnapshotGuard.FailedException reported) {
            files.abort();
            abort();
            return true;
        }
        Outcome outcome = chunk == null ? files.finish() : files.add(chunk);
        if (chunk != null) {
            writeLimiter.consume(chunk.size());
            hostWriteRate.consumePiece(chunk.size());
            write.bytes += chunk.size();
        }
        if (chunk == null || outcome != Outcome.DONE) {
            write.image.close();
            write.fullyRead = true;
        }
        if (outcome != Outcome.DONE && outcome != Outcome.MORE) {
            activeWrite = null;
            countDiscardedWrite(outcome == Outcome.NO_SPACE);
        }
        return true;
    }

    /**
     * Abandons the write in progress, if any. Its source was already closed if it was read to the
     * end.
     */
    void abort() {
        if (activeWrite != null && !activeWrite.fullyRead) {
            activeWrite.image.close();
        }
        if (activeWrite != null) {
            countDiscardedWrite(false);
        }
        activeWrite = null;
    }

    private void countDiscardedWrite(boolean noSpace) {
        diskFullWrites = diskFullWrites() + (noSpace ? 1 : 0);
        discardedWrites = discardedWrites() + 1;
    }

    long discardedWrites() {
        return discardedWrites;
    }

    long diskFullWrites() {
        return diskFullWrites;
    }
}
