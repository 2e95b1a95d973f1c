package io.jangada.server.peer;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.transport.internal.codec.ReceivedMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http2.Http2Headers;

import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The HTTP/2 stream of one call, on either side: its messages and their flow control. Owned by the
 * connection's event loop.
 */
final class PeerStream {
    /** A call is ready while the socket has taken all but this much. It is gRPC's value. */
    private static final int UNSENT_BYTES_MAX = 32 << 10;

    /** The events of a stream. An exception from one of them is passed to {@link #onFailure}. */
    interface Call {
        void onHeaders(Http2Headers headers, boolean endOfStream);

        void onMessage(InputStream message);

        /** The remote side has ended the stream, and all its messages are delivered. */
        void onEndOfMessages();

        void onReady();

        /** The call must end, unless it has already. The stream may be closed. */
        void onFailure(Status status);
    }

    private final PeerHttp2Handler handler;
    private final int id;
    private final Call call;
    private final PeerMessageCodec codec;

    /** The messages that the call has not requested yet. The flow control window bounds them. */
    private final Queue<byte[]> unrequested = new ArrayDeque<>();

    private long requested;
    private int unconsumedBytes;
    private boolean delivering;
    private boolean remoteEnded;
    private boolean discarding;
    private boolean closed;
    private long unsentBytes;

    // Read by any thread.
    private volatile boolean ready = true;

    PeerStream(PeerHttp2Handler handler, int id, Call call, int messageBytesMax) {
        this.handler = handler;
        this.id = id;
        this.call = call;
        this.codec = new PeerMessageCodec(messageBytesMax);
    }

    void receiveHeaders(Http2Headers headers, boolean endOfStream) {
        try {
            call.onHeaders(headers, endOfStream);
        } catch (RuntimeException failure) {
            fail(failure);
        }
        remoteEnded = endOfStream;
        deliver();
    }

    void receiveData(ByteBuf data, boolean endOfStream) {
        unconsumedBytes += data.readableBytes();
        try {
            while (!discarding && data.isReadable()) {
                byte[] message = codec.read(data, handler.isTrusted());
                if (message != null) {
                    unrequested.add(message);
                }
            }
        } catch (StatusRuntimeException malformed) {
            fail(malformed);
        }
        remoteEnded = endOfStream;
        deliver();
    }

    void request(long messages) {
        requested += messages;
        deliver();
    }

    private void deliver() {
        if (delivering) {
            return;
        }
        delivering = true;
        try {
            while (requested > 0 && !unrequested.isEmpty()) {
                requested--;
                call.onMessage(new ReceivedMessage(unrequested.remove()));
            }
            if (unrequested.isEmpty()) {
                onAllDelivered();
            }
        } catch (RuntimeException failure) {
            fail(failure);
        } finally {
            delivering = false;
        }
    }

    private void onAllDelivered() {
        int bytes = unconsumedBytes;
        unconsumedBytes = 0;
        handler.consume(id, bytes);
        if (remoteEnded && !discarding) {
            discarding = true;
            if (codec.isInsideMessage()) {
                call.onFailure(
                        Status.INTERNAL.withDescription("the stream ended inside a message"));
            } else {
                call.onEndOfMessages();
            }
        }
    }

    private void fail(Throwable failure) {
        call.onFailure(
                failure instanceof StatusRuntimeException expected
                        ? expected.getStatus()
                        : PeerErrorHandler.logFault(failure));
    }

    /** Drops the messages that have not been delivered, and all later ones. */
    void discardInput() {
        discarding = true;
        unrequested.clear();
    }

    void writeHeaders(Http2Headers headers, boolean endOfStream) {
        if (!closed) {
            var _ =
                    handler.writeHeaders(id, headers, endOfStream)
                            .addListener(written -> {
                                if (!written.isSuccess()) {
                                    call.onFailure(PeerErrorHandler.toStatus(written.cause()));
                                }
                            });
        }
    }

    void writeMessage(InputStream message, boolean flush) {
        if (closed) {
            return;
        }
        ByteBuf data;
        try {
            data = PeerMessageCodec.encode(message, handler.allocator());
        } catch (RuntimeException | OutOfMemoryError fault) {
            fail(fault);
            return;
        }
        int bytes = data.readableBytes();
        ChannelFuture written = handler.writeData(id, data, false);
        if (flush) {
            flush();
        }
        if (!written.isSuccess()) {
            unsentBytes += bytes;
            ready = !closed && unsentBytes < UNSENT_BYTES_MAX;
            var _ = written.addListener(_ -> onWritten(written, bytes));
        }
    }

    private void onWritten(ChannelFuture written, int bytes) {
        unsentBytes -= bytes;
        if (!written.isSuccess()) {
            call.onFailure(PeerErrorHandler.toStatus(written.cause()));
        } else if (!ready && !closed && unsentBytes < UNSENT_BYTES_MAX) {
            ready = true;
            // The call will send, and a flush must not run inside this one.
            handler.executor.executeLater(call::onReady);
        }
    }

    void writeEnd() {
        if (!closed) {
            var _ = handler.writeData(id, Unpooled.EMPTY_BUFFER, true);
        }
    }

    void flush() {
        handler.flush();
    }

    /** Resets the stream, unless it is closed by the end of the current read or write. */
    void cancel() {
        discardInput();
        ready = false;
        handler.executor.executeLater(() -> handler.cancel(id));
    }

    /** May be called on any thread. */
    boolean isReady() {
        return ready;
    }

    void onClosed(Status reason) {
        closed = true;
        ready = false;
        call.onFailure(reason);
    }
}
