package io.jangada.server.etcd.rpc;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Collects items, and passes them on together in one task of an event loop. Each item belongs to an
 * admitted call, which bounds their number. Thread-safe.
 */
final class LoopQueue<T> {
    private final Executor eventLoop;
    private final Consumer<List<T>> consumer;
    private final Runnable task = this::drain;

    // Guarded by this.
    private List<T> items = new ArrayList<>();
    private boolean scheduled;

    LoopQueue(Executor eventLoop, Consumer<List<T>> consumer) {
        this.eventLoop = eventLoop;
        this.consumer = consumer;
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
            eventLoop.execute(task);
        } catch (RuntimeException | OutOfMemoryError rejected) {
            synchronized (this) {
                scheduled = false; // Otherwise no later flush would try again.
            }
            throw rejected;
        }
    }

    /** Passes the items to the consumer on the calling thread. */
    void drain() {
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
