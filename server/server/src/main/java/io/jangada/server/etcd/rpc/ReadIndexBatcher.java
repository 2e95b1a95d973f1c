package io.jangada.server.etcd.rpc;

import io.jangada.frontend.call.CallContext;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.node.internal.timing.Phase;
import io.jangada.node.internal.timing.PhaseListener;
import io.jangada.node.internal.timing.PhaseListeners;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Makes one read index request for all linearizable reads that an event loop receives in one pass.
 * The first read would otherwise wake the Raft thread, and start a round of its own, while the
 * others are still being parsed. No read waits for one that has yet to arrive. The outcome returns
 * to the event loop in one task.
 *
 * <p>A batch is closed before its request is made, so the read index is never older than any of its
 * reads. Thread-safe.
 */
final class ReadIndexBatcher {
    private final Consumer<Consumer<ReadOutcome>> requester;
    private final int pendingMax;
    private final AtomicInteger pending = new AtomicInteger();

    /** Each event loop has its own, so that a busy one cannot delay the reads of another. */
    private final Map<Executor, LoopQueue<Read>> queues = new ConcurrentHashMap<>();

    /** One read of a batch. */
    interface Read {
        /** Returns what follows the read through the phases of its batch. */
        @Nullable PhaseListener listener();

        void complete(ReadOutcome outcome);
    }

    /**
     * @param requester requests a read index, and calls its argument with the outcome
     * @param pendingMax the number of pending reads beyond which new ones fail as busy
     */
    ReadIndexBatcher(Consumer<Consumer<ReadOutcome>> requester, int pendingMax) {
        this.requester = requester;
        this.pendingMax = pendingMax;
    }

    /** Completes {@code read} once, in a later task of {@code eventLoop}. */
    void read(Executor eventLoop, Read read) {
        if (pending.incrementAndGet() > pendingMax) {
            pending.decrementAndGet();
            eventLoop.execute(() -> read.complete(new ReadOutcome.Refused(Reason.BUSY)));
            return;
        }
        LoopQueue<Read> queue = queues.get(eventLoop);
        if (queue == null) {
            queue =
                    queues.computeIfAbsent(
                            eventLoop,
                            loop -> new LoopQueue<>(loop, reads -> request(loop, reads)));
        }
        queue.submit(read, Integer.MAX_VALUE);
    }

    private void request(Executor eventLoop, List<Read> reads) {
        Consumer<ReadOutcome> handBack =
                outcome -> {
                    pending.addAndGet(-reads.size());
                    enter(reads, Phase.QUEUE);
                    eventLoop.execute(() -> complete(reads, outcome));
                };
        for (Read read : reads) {
            if (read.listener() != null) {
                PhaseListeners.attach(
                        phase -> enter(reads, phase), () -> requester.accept(handBack));
                return;
            }
        }
        requester.accept(handBack);
    }

    private static void enter(List<Read> reads, Phase phase) {
        for (Read read : reads) {
            PhaseListener listener = read.listener();
            if (listener != null) {
                listener.enter(phase);
            }
        }
    }

    private static void complete(List<Read> reads, ReadOutcome outcome) {
        for (Read read : reads) {
            try {
                read.complete(outcome);
            } catch (RuntimeException | OutOfMemoryError fault) {
                // The other reads belong to other calls.
                var _ = CallContext.logFailure(fault);
            }
        }
    }
}
