package io.jangada.bench.load;

import io.grpc.stub.StreamObserver;
import io.jangada.bench.cluster.Polling;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** One measurement, which ends with the first failure that any thread reports. */
abstract class LoadRun {
    private final String product;
    private final long timeoutSeconds;
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();

    LoadRun(String product, long timeoutSeconds) {
        this.product = product;
        this.timeoutSeconds = timeoutSeconds;
    }

    final void fail(String message) {
        failure.compareAndSet(null, message);
    }

    final boolean hasFailed() {
        return failure.get() != null;
    }

    /** Waits until {@code done} holds; throws as soon as the run has failed. */
    final void await(String timeoutMessage, BooleanSupplier done) {
        Polling.untilTrue(
                product + ": " + timeoutMessage,
                timeoutSeconds,
                () -> done.getAsBoolean() || hasFailed());
        if (hasFailed()) {
            throw new IllegalStateException(product + ": " + failure.get());
        }
    }

    /** Fails the run if its call fails. */
    abstract class FailureObserver<T> implements StreamObserver<T> {
        @Override
        public void onError(Throwable error) {
            fail(error.toString());
        }

        @Override
        public void onCompleted() {}
    }
}
