package io.jangada.server.etcd.rpc;

import io.jangada.frontend.call.CallContext;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Collects items, and passes them on together in one task of an event loop. No item waits for one
 * that has yet to arrive. Each belongs to an admitted call, which bounds their number. Thread-safe.
 */
final class LoopQueue<T> implements Runnable {
    private final Executor eventLoop;
    private final Consumer<List<T>> consumer;

    // Guarded by this.
    private List<T> items = new ArrayList<>();
    private boolean scheduled;

    LoopQueue(Executor eventLoop, Consumer<List<T>> consumer) {
        this.eventLoop = eventLoop;
        this.consumer = consumer;
    }

    /** Runs tasks of different calls, so that a fault in one does not end the others. */
    static void runEach(List<? extends Runnable> tasks) {
        for (int i = 0; i < tasks.size(); i++) {
            try {
                tasks.get(i).run();
            } catch (RuntimeException | OutOfMemoryError fault) {
                var _ = CallContext.logFailure(fault);
            }
        }
    }

    /** Adds and flushes an item. A full batch is passed on at once, by the calling thread. */
    void submit(T item, int batchMax) {
        if (add(item) < batchMax) {
            flush();
        } else {
            run();
        }
    }

    /** Adds an item, which waits for {@link #flush}, and returns the length of the queue. */
    synchronized int add(T item) {
        items.add(item);
        return items.size();
    }

    /** Has the event loop drain the queue, unless it is about to. */
    void flush() {
        synchronized (this) {
            if (scheduled || items.isEmpty()) {
                return;
            }
            scheduled = true;
        }
        try {
            eventLoop.execute(this);
        } catch (RuntimeException | OutOfMemoryError rejected) {
            synchronized (this) {
                scheduled = false; // Otherwise no later flush would try again.
            }
            throw rejected;
        }
    }

    /** Passes the items to the consumer on the calling thread. */
    @Override
    public void run() {
        List<T> batch;
        synchronized (this) {
            scheduled = false;
            batch = items;
            if (batch.isEmpty()) {
                return;
            }
            items = new ArrayList<>(batch.size());
        }
        consumer.accept(batch);
    }
}
