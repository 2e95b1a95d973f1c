package io.jangada.server.etcd.rpc;

import io.grpc.stub.StreamObserver;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.streaming.StreamedMessage;

/**
 * The response of a unary call, which may be sent once {@code bytes} are reserved for it.
 *
 * @param message a {@link StreamedMessage}, or one that the transport encodes at once
 */
public record PreparedResponse(Object message, long bytes) {
    /** Both copies of a JSON response have base64. */
    private static final int JSON_COPIES = 3;

    /** Returns the memory of a response that is encoded at once, from its size in protobuf. */
    public static long costOfWhole(CallContext call, long messageBytes) {
        return messageBytes * (call.isJson() ? JSON_COPIES : CallMemory.RESPONSE_COPIES);
    }

    /** Ends the call with this response. */
    @SuppressWarnings("unchecked") // The transports take every kind of message.
    public void send(CallContext call, StreamObserver<?> out) {
        if (message instanceof StreamedMessage streamed) {
            call.whenEnded(streamed::close);
        }
        ((StreamObserver<Object>) out).onNext(message);
        out.onCompleted();
    }
}
