package io.jangada.transport.internal.socket;

import io.grpc.ClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/** A call with one request and one response, whose caller does not care why it fails. */
public final class UnaryCall implements StreamObserver<Bytes> {
    private final Consumer<@Nullable Bytes> callback;
    private @Nullable Bytes response;

    private UnaryCall(Consumer<@Nullable Bytes> callback) {
        this.callback = callback;
    }

    /** {@code callback} receives the response, or null if the call fails. */
    public static void start(
            ClientCall<Bytes, Bytes> call, Bytes request, Consumer<@Nullable Bytes> callback) {
        ClientCalls.asyncUnaryCall(call, request, new UnaryCall(callback));
    }

    @Override
    public void onNext(Bytes message) {
        response = message;
    }

    @Override
    public void onError(Throwable failure) {
        callback.accept(null);
    }

    @Override
    public void onCompleted() {
        callback.accept(response);
    }
}
