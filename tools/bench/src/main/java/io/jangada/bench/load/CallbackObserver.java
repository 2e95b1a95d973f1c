package io.jangada.bench.load;

import io.grpc.stub.StreamObserver;

import java.util.function.Consumer;

/** Passes on the responses of a call, and its failure. */
public record CallbackObserver<T>(Consumer<T> next, Consumer<Throwable> error)
        implements StreamObserver<T> {
    @Override
    public void onNext(T response) {
        next.accept(response);
    }

    @Override
    public void onError(Throwable failure) {
        error.accept(failure);
    }

    @Override
    public void onCompleted() {}
}
