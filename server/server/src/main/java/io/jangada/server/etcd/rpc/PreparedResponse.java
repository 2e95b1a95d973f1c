package io.jangada.server.etcd.rpc;

import io.grpc.stub.StreamObserver;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.server.etcd.state.ResultBudgets;

import java.util.concurrent.Executor;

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

    /** Prepares a response whose elements take {@code heldBytes} of the heap, and need no disk. */
    public static PreparedResponse ofLoaded(
            CallContext call, MessageLayout layout, long heldBytes) {
        return layout.bytes() <= ResultBudgets.INLINE_BYTES_MAX
                ? new PreparedResponse(
                        layout,
                        Math.max(heldBytes + layout.bytes(), costOfWhole(call, layout.bytes())))
                : streamed(layout, heldBytes, call.blockingExecutor(), () -> {});
    }

    /**
     * Prepares a response that {@code threads} encode while the client reads it.
     *
     * @param heldBytes what the source of its elements takes until {@code release} has run
     */
    public static PreparedResponse streamed(
            MessageLayout layout, long heldBytes, Executor threads, Runnable release) {
        return new PreparedResponse(
                new StreamedMessage(layout, threads, StoreReaders::statusOf, release),
                heldBytes + StreamedMessage.workingBytes(layout));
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
