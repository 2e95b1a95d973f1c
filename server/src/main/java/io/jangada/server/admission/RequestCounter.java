package io.jangada.server.admission;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpObject;
import com.linecorp.armeria.common.HttpRequestWriter;

import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;

import java.util.Objects;

/**
 * Counts a request's bytes as they arrive, and passes them on. Subscribed without pooled objects,
 * it receives copies on the heap: a pooled frame would keep its whole socket buffer, which no limit
 * counts. Owned by the call's event loop.
 */
final class RequestCounter implements Subscriber<HttpObject> {
    private final RequestMemoryLimit.Reservation reservation;
    private final HttpRequestWriter target;
    private final RuntimeException rejection;
    private @Nullable Subscription source;

    RequestCounter(
            RequestMemoryLimit.Reservation reservation,
            HttpRequestWriter target,
            RuntimeException rejection) {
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
        target.close();
    }
}
