package io.jangada.bench.library;

import io.jangada.embedded.Positioned;
import io.jangada.raft.Bytes;

import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.Flow;

/**
 * Checks that it gets each event once and in order. An event begins with its number and its time on
 * {@link System#nanoTime}.
 */
final class SequenceSubscriber implements Flow.Subscriber<Positioned<Bytes>> {
    /** Timing every delivery would cost more than the delivery. */
    private static final int SAMPLE_INTERVAL = 64;

    private final int id;
    private final Recorder latencies;
    private volatile long next;
    private volatile Flow.@Nullable Subscription subscription;
    private volatile @Nullable String failure;

    SequenceSubscriber(int id, long first, Recorder latencies) {
        this.id = id;
        this.next = first;
        this.latencies = latencies;
    }

    @Override
    public void onSubscribe(Flow.Subscription started) {
        subscription = started;
        started.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(Positioned<Bytes> event) {
        long number = event.value().longAt(0);
        if (number != next) {
            failure = "got event %d instead of %d".formatted(number, next);
        }
        if ((number + id) % SAMPLE_INTERVAL == 0) {
            latencies.recordValue(System.nanoTime() - event.value().longAt(Long.BYTES));
        }
        next = number + 1;
    }

    @Override
    public void onError(Throwable error) {
        failure = "failed: " + error;
    }

    @Override
    public void onComplete() {
        failure = "was completed";
    }

    /** Whether it has all events below {@code end}. Throws if it has failed. */
    boolean hasReached(long end) {
        boolean reached = subscription != null && next == end;
        if (failure != null) {
            throw new IllegalStateException("subscriber " + id + " " + failure);
        }
        return reached;
    }

    void cancel() {
        Objects.requireNonNull(subscription).cancel();
    }
}
