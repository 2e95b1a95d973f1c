package io.jangada.server.admission;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpObject;
import com.linecorp.armeria.common.HttpRequestWriter;

import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;

import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Counts a request's bytes as they arrive, and passes them on. Subscribed without pooled objects,
 * it receives copies on the heap: a pooled frame would keep its whole socket buffer, which no limit
 * counts. It holds back the end of the request, without which the call does not start, until the
 * request has its turn. Owned by the call's event loop.
 */
final class RequestCounter implements Subscriber<HttpObject> {
    /** How long a complete request waits for its turn. */
    private static final long WAIT_SECONDS_MAX = 5;

    private final RequestMemoryLimit.Reservation reservation;
    private final HttpRequestWriter target;
    private final RuntimeException rejection;
    private final ScheduledExecutorService eventLoop;
    private @Nullable Subscription source;
    private @Nullable Future<?> waitTimer;

    RequestCounter(
            RequestMemoryLimit.Reservation reservation,
            HttpRequestWriter target,
            RuntimeException rejection,
            ScheduledExecutorService eventLoop) {
        this.eventLoop = eventLoop;
        this.reservation = reservation;
        this.target = target;
        this.rejection = rejection;
    }

    @Override
    public void onSubscribe(Subscription subscription) {
        source = subscription;
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(HttpObject part) {
        if (part instanceof HttpData data && !reservation.tryAdd(data.length())) {
            target.abort(rejection);
        }
        if (!target.tryWrite(part)) {
            Objects.requireNonNull(source).cancel();
        }
    }

    @Override
    public void onError(Throwable cause) {
        target.abort(cause);
    }

    @Override
    public void onComplete() {
        if (reservation.tryTakeTurn(this::onWaitEnded)) {
            target.close();
        } else {
            waitTimer = eventLoop.schedule(reservation::giveUp, WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        }
    }

    /** Called on any thread. */
    private void onWaitEnded(boolean hasTurn) {
        try {
            eventLoop.execute(() -> {
                Objects.requireNonNull(waitTimer).cancel(false);
                if (hasTurn) {
                    target.close();
                } else {
                    target.abort(rejection);
                }
            });
        } catch (RejectedExecutionException _) {
            // The member stops, and has closed the call's connection.
        }
    }
}
