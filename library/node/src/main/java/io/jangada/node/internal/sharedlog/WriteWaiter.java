package io.jangada.node.internal.sharedlog;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Lets a thread wait for a write that it has queued in the log. Thread-safe. */
final class WriteWaiter {
    /** A waiter looks this often for a closed replica or a full disk, which complete no write. */
    private static final long POLL_MILLIS = 100;

    private volatile boolean started;
    private volatile @Nullable BooleanSupplier inlineStep;

    /**
     * {@code step} does the log's work, and returns whether there was any. Null if threads do it.
     */
    void start(@Nullable BooleanSupplier step) {
        inlineStep = step;
        started = true;
    }

    boolean isStarted() {
        return started;
    }

    /** Returns false if the write has not come closer to its end. An interrupt stays set. */
    boolean awaitProgress(CompletableFuture<?> write) {
        BooleanSupplier step = inlineStep;
        if (step != null) {
            return step.getAsBoolean() || write.isDone();
        }
        boolean interrupted = Thread.interrupted();
        try {
            write.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interruption) {
            interrupted = true;
        } catch (ExecutionException | TimeoutException ignored) {
            // The caller looks at the write, and at the state of the log.
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        return write.isDone();
    }
}
