package io.jangada.frontend.call;

import io.grpc.Status;
import io.jangada.kv.Result;

import org.jspecify.annotations.Nullable;

/** Passes each event of a call to two observers. */
record ObserverPair(CallObserver first, CallObserver second) implements CallObserver {

    @Override
    public void onRequest(Object request) {
        first.onRequest(request);
        second.onRequest(request);
    }

    @Override
    public void onResult(Result.Answer result) {
        first.onResult(result);
        second.onResult(result);
    }

    @Override
    public void onResponse(Object response) {
        first.onResponse(response);
        second.onResponse(response);
    }

    @Override
    public void onStreamRequest(Object request, @Nullable String refusal) {
        first.onStreamRequest(request, refusal);
        second.onStreamRequest(request, refusal);
    }

    @Override
    public void onClosed(Status status, long elapsedNanos) {
        first.onClosed(status, elapsedNanos);
        second.onClosed(status, elapsedNanos);
    }
}
