package io.jangada.node.internal.queue;

import io.jangada.node.Reason;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A bounded queue of requests that fail at their deadline or when the member stops. Any thread
 * offers requests, one thread serves them, and the driver expires them. The lock is held briefly,
 * and futures are completed outside it.
 *
 * @param <T> the type of the requests
 */
public final class RequestQueue<T extends RequestQueue.Request<?>> {
    /**
     * A request with a deadline on the member's clock.
     *
     * @param <O> the type of its outcome
     */
    public static class Request<O> {
        public final CompletableFuture<O> future = new CompletableFuture<>();
        volatile long deadline;
        private final Function<Reason, O> refusal;

        protected Request(long deadline, Function<Reason, O> refusal) {
            this.deadline = deadline;
            this.refusal = refusal;
        }

        public final void setDeadline(long next) {
            deadline = next;
        }

        public final void fail(Reason why) {
            future.complete(refusal.apply(why));
        }
    }

    private final Queue<T> requests;
    private final int countMax;
    private boolean stopped;
    private Runnable offerListener = () -> {};

    /** Read without the lock, so that an unused queue costs its threads next to nothing. */
    private volatile int size;

    /** {@code requests} is empty, and decides the order of service. */
    public RequestQueue(Queue<T> requests, int countMax) {
        this.requests = requests;
        this.countMax = countMax;
    }

    /**
     * Sets what runs after a request was added, on the caller's thread. Call it before the first.
     */
    public void setOfferListener(Runnable listener) {
        offerListener = listener;
    }

    /** Adds the request, or fails it as busy or stopped and returns false. */
    public boolean offer(T request) {
        Reason refused = tryAdd(request);
        if (refused == null) {
            offerListener.run();
        } else {
            request.fail(refused);
        }
        return refused == null;
    }

    private synchronized @Nullable Reason tryAdd(T request) {
        if (stopped || requests.size() >= countMax) {
            return stopped ? Reason.STOPPED : Reason.BUSY;
        }
        requests.add(request);
        size = requests.size();
        return null;
    }

    public int size() {
        return size;
    }

    /** Returns the first request, which can still expire while it is served. */
    public synchronized @Nullable T peek() {
        return requests.peek();
    }

    /** Removes and returns the first request if it meets the condition. */
    public synchronized @Nullable T pollIf(Predicate<T> condition) {
        T first = requests.peek();
        if (first == null || !condition.test(first)) {
            return null;
        }
        requests.remove();
        size = requests.size();
        return first;
    }

    /** Removes and returns all requests that meet the condition. */
    public synchronized List<T> removeIf(Predicate<T> condition) {
        List<T> removed = new ArrayList<>();
        requests.removeIf(request -> condition.test(request) && removed.add(request));
        size = requests.size();
        return removed;
    }

    /** Fails the requests whose deadline has passed, and drops those that were cancelled. */
    public void expire(long now) {
        removeIf(request -> now - request.deadline >= 0 || request.future.isDone())
                .forEach(request -> request.fail(Reason.TIMED_OUT));
    }

    /** Fails all pending and future requests with {@link Reason#STOPPED}. */
    public void stop() {
        synchronized (this) {
            stopped = true;
        }
        removeIf(request -> true).forEach(request -> request.fail(Reason.STOPPED));
    }
}
