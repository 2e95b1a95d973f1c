package io.jangada.server.etcd.rpc;

import io.jangada.frontend.call.CallContext;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.node.internal.timing.PhaseListener;
import io.jangada.node.internal.timing.PhaseListeners;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Makes one read index request for all linearizable reads that an event loop receives in one pass.
 * The first read would otherwise wake the Raft thread, and start a round of its own, while the
 * others are still being parsed. No read waits for one that has yet to arrive.
 *
 * <p>A batch is closed before its request is made, so the read index is never older than any of its
 * reads. Thread-safe.
 */
final class ReadIndexBatcher {
    private final Consumer<Consumer<ReadOutcome>> requester;
    private final int pendingMax;
    private final AtomicInteger pending = new AtomicInteger();

    /** Each thread has its own, so that a busy event loop cannot delay the reads of another. */
    @SuppressWarnings("ThreadLocalUsage") // The members of one process share the event loops.
    private final ThreadLocal<Batch> batches = ThreadLocal.withInitial(Batch::new);

    /**
     * @param requester requests a read index, and calls its argument with the outcome
     * @param pendingMax the number of pending reads beyond which new ones fail as busy
     */
    ReadIndexBatcher(Consumer<Consumer<ReadOutcome>> requester, int pendingMax) {
        this.requester = requester;
        this.pendingMax = pendingMax;
    }

    /**
     * Calls {@code callback} once, usually on the Raft thread, so it must not block.
     *
     * @param eventLoop the event loop that received the read
     */
    void read(Executor eventLoop, Consumer<ReadOutcome> callback) {
        read(eventLoop, null, callback);
    }

    /**
     * Like {@link #read(Executor, Consumer)}, and tells {@code listener} the phases of the batch.
     */
    void read(
            Executor eventLoop, @Nullable PhaseListener listener, Consumer<ReadOutcome> callback) {
        if (pending.incrementAndGet() > pendingMax) {
            pending.decrementAndGet();
            callback.accept(new ReadOutcome.Refused(Reason.BUSY));
            return;
        }
        Batch batch = batches.get();
        if (batch.add(callback, listener)) {
            eventLoop.execute(() -> request(batch.take()));
        }
    }

    private void request(Reads reads) {
        if (reads.listeners.isEmpty()) {
            request(reads.callbacks);
        } else {
            PhaseListeners.attach(
                    phase -> reads.listeners.forEach(listener -> listener.enter(phase)),
                    () -> request(reads.callbacks));
        }
    }

    private void request(List<Consumer<ReadOutcome>> reads) {
        requester.accept(outcome -> {
            pending.addAndGet(-reads.size());
            for (Consumer<ReadOutcome> read : reads) {
                try {
                    read.accept(outcome);
                } catch (RuntimeException | OutOfMemoryError fault) {
                    // The other reads belong to other calls.
                    var _ = CallContext.logFailure(fault);
                }
            }
        });
    }

    private static final class Reads {
        final List<Consumer<ReadOutcome>> callbacks = new ArrayList<>();
        final List<PhaseListener> listeners = new ArrayList<>();
    }

    /** The reads of one thread that have no request yet. */
    private static final class Batch {
        private Reads reads = new Reads();

        /** Returns whether this is the first read since the last {@link #take}. */
        synchronized boolean add(Consumer<ReadOutcome> read, @Nullable PhaseListener listener) {
            if (listener != null) {
                reads.listeners.add(listener);
            }
            reads.callbacks.add(read);
            return reads.callbacks.size() == 1;
        }

        synchronized Reads take() {
            Reads taken = reads;
            reads = new Reads();
            return taken;
        }
    }
}
