package io.jangada.frontend.call;

import com.google.protobuf.MessageLite;

import io.grpc.Status;
import io.jangada.frontend.encoding.MessagePart;
import io.jangada.frontend.streaming.MessageBatch;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.kv.Result;

import org.jspecify.annotations.Nullable;

/** Learns what happens to a call, for a metric or a log. Called on any thread. */
public interface CallObserver {
    CallObserver NONE = new CallObserver() {};

    /** A request has arrived. Called on the event loop, before the service sees it. */
    default void onRequest(Object request) {}

    /** The store has executed the call's operation. Its response may still fail, or be streamed. */
    default void onResult(Result.Answer result) {}

    /**
     * The service has sent a protobuf message or its bytes, a {@link MessagePart}, a {@link
     * MessageBatch} or a {@link StreamedMessage}.
     */
    default void onResponse(Object response) {}

    /**
     * A stream has answered one request, and stays open.
     *
     * @param refusal the reason that the client gets, or null if the request was accepted
     */
    default void onStreamRequest(Object request, @Nullable String refusal) {}

    /**
     * The call's status is decided: by a check, the service, a timer, the transport or the client's
     * cancellation. Called once, before the status is written.
     *
     * @param elapsedNanos the time since the call's headers
     */
    default void onClosed(Status status, long elapsedNanos) {}

    /** Returns the size in protobuf's encoding of a request or a response. */
    static int bytesOf(Object message) {
        // A switch over types would make a member's first call wait for a generated class.
        if (message instanceof byte[] encoded) {
            return encoded.length;
        }
        if (message instanceof MessageLite whole) {
            return whole.getSerializedSize();
        }
        if (message instanceof MessagePart part) {
            return (int) part.bytes();
        }
        return message instanceof MessageBatch batch
                ? batch.bytes()
                : ((StreamedMessage) message).bytes();
    }
}
