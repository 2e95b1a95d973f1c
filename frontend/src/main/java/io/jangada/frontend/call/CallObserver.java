package io.jangada.frontend.call;

import io.grpc.Status;
import io.jangada.kv.Result;

import org.jspecify.annotations.Nullable;

/** Learns what an interceptor cannot see of a call. Called on any thread. */
public interface CallObserver {
    /** The store has executed the call's operation. Its response may still fail, or be streamed. */
    void onResult(Result.Answer result);

    /** The transport ends the call with {@code status}. Interceptors see only a cancellation. */
    void onAborted(Status status);

    /**
     * A stream has answered one request, and stays open.
     *
     * @param refusal the reason that the client gets, or null if the request was accepted
     */
    void onStreamRequest(Object request, @Nullable String refusal);
}
