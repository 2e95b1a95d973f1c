package io.jangada.node.internal.apply;

import io.jangada.node.QueryOutcome;
import io.jangada.node.internal.queue.RequestQueue;
import io.jangada.node.internal.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs the embedder's queries on the apply thread, in order, between two batches of commands. */
public final class QueryRunner {
    /** Commands are applied again after this many queries, or after the time for a turn. */
    private static final int QUERIES_PER_TURN_MAX = 1024;

    private static final class Query<T extends @Nullable Object>
            extends RequestQueue.Request<QueryOutcome<T>> {
        private final Supplier<T> supplier;

        Query(Supplier<T> supplier, long deadline) {
            super(deadline, QueryOutcome.Refused::new);
            this.supplier = supplier;
        }

        /** Runs the query, and returns the action that completes its future. */
        Runnable run(long index) {
            QueryOutcome<T> outcome = evaluate(index);
            return () -> future.complete(outcome);
        }

        private QueryOutcome<T> evaluate(long index) {
            try {
                return new QueryOutcome.Answered<>(index, supplier.get());
            } catch (Throwable thrown) { // A query changes nothing, so the state is still valid.
                return new QueryOutcome.Threw<>(thrown);
            }
        }
    }

    private final Applier<?> applier;
    private final Clock clock;
    private final long turnNanosMax;
    private final RequestQueue<Query<?>> queue;

    public QueryRunner(Applier<?> applier, int countMax, Clock clock, long turnNanosMax) {
        this.clock = clock;
        this.turnNanosMax = turnNanosMax;
        this.applier = applier;
        this.queue = new RequestQueue<>(new ArrayDeque<>(), countMax);
    }

    /** Queues a query. Any thread. */
    public <T extends @Nullable Object> CompletableFuture<QueryOutcome<T>> submit(
            Supplier<T> supplier, long deadline) {
        Query<T> query = new Query<>(supplier, deadline);
        if (queue.offer(query)) {
            applier.wake();
        }
        return query.future;
    }

    /** Runs queued queries, and returns whether there were any. Call it after an applier's turn. */
    public boolean runQueued() {
        int count = Math.min(queue.size(), QUERIES_PER_TURN_MAX);
        if (count == 0) {
            return false;
        }
        long startNanos = clock.now();
        int done = 0;
        for (; done < count && applier.isStateReadable(); done++) {
            Query<?> query = queue.peek();
            if (query == null) {
                break;
            }
            // The query stays queued while it runs, so that its deadline still applies. It leaves
            // the queue before it completes, so that its callback finds room for the next one.
            Runnable complete = query.future.isDone() ? () -> {} : query.run(applier.lastApplied());
            queue.pollIf(query::equals);
            complete.run();
            if (clock.now() - startNanos >= turnNanosMax) {
                return true;
            }
        }
        return done > 0;
    }

    /** The pending queries, which the driver expires and stops. */
    public RequestQueue<?> queue() {
        return queue;
    }
}
