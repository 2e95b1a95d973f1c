package io.jangada.node.internal.apply;

import io.jangada.node.ReadOutcome;
import io.jangada.node.internal.queue.RequestQueue;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;

/** The callers that wait until this member has applied a log index. */
public final class IndexWaiters {
    private static final class Waiter extends RequestQueue.Request<ReadOutcome> {
        final long index;

        Waiter(long index, long deadline) {
            super(deadline, ReadOutcome.Refused::new);
            this.index = index;
        }
    }

    private final Applier<?> applier;
    private final RequestQueue<Waiter> queue;

    public IndexWaiters(Applier<?> applier, int countMax) {
        this.applier = applier;
        this.queue =
                new RequestQueue<>(
                        new PriorityQueue<>(Comparator.comparingLong(waiter -> waiter.index)),
                        countMax);
    }

    /** Returns a future that completes once {@code index} is applied. Any thread. */
    public CompletableFuture<ReadOutcome> await(long index, long deadline) {
        long applied = applier.lastApplied();
        if (index <= applied) {
            return CompletableFuture.completedFuture(new ReadOutcome.Ready(applied));
        }
        Waiter waiter = new Waiter(index, deadline);
        if (queue.offer(waiter) && index <= applier.lastApplied()) {
            applier.wake(); // The apply thread may have looked just before the offer.
        }
        return waiter.future;
    }

    /** Completes the waiters whose index is applied. Call it after an applier's turn. */
    public void completeApplied() {
        long applied = applier.lastApplied();
        while (queue.size() > 0) {
            Waiter next = queue.pollIf(waiter -> waiter.index <= applied);
            if (next == null) {
                return;
            }
            next.future.complete(new ReadOutcome.Ready(applied));
        }
    }

    /** The waiters, which the driver expires and stops. */
    public RequestQueue<?> queue() {
        return queue;
    }
}
