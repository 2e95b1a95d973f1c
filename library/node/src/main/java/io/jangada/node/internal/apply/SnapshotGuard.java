package io.jangada.node.internal.apply;

import io.jangada.node.Image;
import io.jangada.node.SeekableImage;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.DriverInbox.SnapshotFailed;
import io.jangada.node.internal.queue.DriverInbox.SnapshotFailed.Step;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Makes the member's calls to the snapshot code of the state machine. That code changes no state
 * and the log still has every entry, so whatever it throws costs only the snapshot: the guard
 * counts the failure and reports it to the driver, which tries again. Thread-safe.
 */
public final class SnapshotGuard {
    /** Each snapshot may hold a copy of the state while it waits for a stuck snapshot thread. */
    private static final int OPEN_SNAPSHOTS_MAX = 8;

    /** Tells the caller to drop the snapshot. The failure is already reported. */
    public static final class FailedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private FailedException(Throwable cause) {
            super(cause);
        }
    }

    private final DriverInbox inbox;
    private final Runnable wakeSnapshotThread;
    private final Queue<GuardedImage> released = new ConcurrentLinkedQueue<>();
    private final AtomicInteger openSnapshots = new AtomicInteger();
    private final AtomicLong failures = new AtomicLong();
    private volatile @Nullable Throwable lastFailure;

    public SnapshotGuard(DriverInbox inbox, Runnable wakeSnapshotThread) {
        this.inbox = inbox;
        this.wakeSnapshotThread = wakeSnapshotThread;
    }

    /**
     * Runs one step of the snapshot at {@code index}.
     *
     * @throws FailedException if the step throws
     */
    public <T extends @Nullable Object> T call(Step step, long index, Supplier<T> code) {
        try {
            return code.get();
        } catch (Throwable thrown) { // A state may be too large or too deep to serialize.
            report(step, index, thrown);
            throw new FailedException(thrown);
        }
    }

    public void report(Step step, long index, Throwable cause) {
        lastFailure = cause;
        inbox.report(new SnapshotFailed(step, index, failures.incrementAndGet(), cause));
    }

    /**
     * Returns an image whose reads throw only {@link FailedException}. Closing it leaves the work
     * to {@link #closeReleased}, so the Raft thread may do that.
     */
    public Image wrap(Step readStep, long index, Image image) {
        openSnapshots.incrementAndGet();
        return image instanceof SeekableImage seekable
                ? new GuardedSeekableImage(readStep, index, seekable)
                : new GuardedImage(readStep, index, image);
    }

    /** Whether few enough snapshots are open to take another. */
    public boolean hasRoom() {
        return openSnapshots.get() < OPEN_SNAPSHOTS_MAX;
    }

    void wakeSnapshotThread() {
        wakeSnapshotThread.run();
    }

    /** Closes the state machine's images that the member no longer needs. Snapshot thread. */
    public void closeReleased() {
        for (GuardedImage next = released.poll(); next != null; next = released.poll()) {
            try {
                next.image.close();
            } catch (Throwable thrown) {
                report(Step.CLOSE, next.index, thrown);
            }
            openSnapshots.decrementAndGet();
        }
    }

    public long failures() {
        return failures.get();
    }

    public @Nullable Throwable lastFailure() {
        return lastFailure;
    }

    private class GuardedImage implements Image {
        final Step readStep;
        final long index;
        final Image image;

        GuardedImage(Step readStep, long index, Image image) {
            this.readStep = readStep;
            this.index = index;
            this.image = image;
        }

        @Override
        public @Nullable Bytes next() {
            return SnapshotGuard.this.<@Nullable Bytes>call(readStep, index, image::next);
        }

        @Override
        public void close() {
            released.add(this);
            wakeSnapshotThread.run();
        }
    }

    private final class GuardedSeekableImage extends GuardedImage implements SeekableImage {
        private final SeekableImage seekable;

        GuardedSeekableImage(Step readStep, long index, SeekableImage image) {
            super(readStep, index, image);
            this.seekable = image;
        }

        @Override
        public long size() {
            return call(readStep, index, seekable::size);
        }

        @Override
        public Bytes read(long offset, int length) {
            return call(readStep, index, () -> readExactly(offset, length));
        }

        private Bytes readExactly(long offset, int length) {
            Bytes bytes = seekable.read(offset, length);
            if (bytes.size() != length) {
                throw new IllegalStateException(
                        "SeekableImage.read returned %d bytes instead of %d"
                                .formatted(bytes.size(), length));
            }
            return bytes;
        }
    }
}
