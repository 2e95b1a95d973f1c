package io.jangada.frontend.call;

import io.grpc.stub.StreamObserver;

/**
 * A call as a service responds to it. Every {@link StreamObserver} that a service receives is one.
 * The service may respond on any thread, one at a time, and calls the setters before its method
 * returns. What it sends after a cancellation is dropped.
 */
public interface ResponseStream<T> extends StreamObserver<T> {
    /** Returns whether the client has taken nearly all responses, and the call is open. */
    boolean isReady();

    /** Returns whether the call has ended before its service closed it. */
    boolean isCancelled();

    /** Runs {@code handler} on the event loop at the start, and whenever the call becomes ready. */
    void setOnReadyHandler(Runnable handler);

    /** Runs {@code handler} on the event loop if the call is cancelled. */
    void setOnCancelHandler(Runnable handler);

    /** Delivers a stream's requests only as far as the service {@linkplain #request asks}. */
    void disableAutoRequest();

    /** Asks for further requests of a stream. Only the event loop may call this. */
    void request(int messages);

    /**
     * Asks for one further request even while the client is not reading. The last request must have
     * added nothing to what the service holds. Only the event loop may call this.
     */
    default void requestEvenIfNotReady() {
        request(1);
    }
}
