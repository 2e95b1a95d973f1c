package io.jangada.server.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;

import io.grpc.Decompressor;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.server.admission.RequestCounter;
import io.jangada.server.admission.RequestMemoryLimit;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.http.HttpExchange;
import io.jangada.server.http.RequestBody;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;

/**
 * Reads the requests of one call, and delivers each when the service asks for it. A stream is read
 * no further until then. A single request is read in full, is counted against the memory limit, and
 * waits for its turn. Owned by the call's event loop.
 */
final class GrpcRequestReader implements RequestBody.Listener {
    /**
     * @param messageBytes the limit for one request, before and after decompression
     * @param memory the limit for the large requests of all calls together
     */
    record Limits(int messageBytes, RequestMemoryLimit memory) {}

    private final GrpcCall call;
    private final RequestBody body;
    private final MethodDescriptor.Marshaller<Object> marshaller;
    private final int messageBytesMax;
    private final @Nullable Decompressor decompressor;
    private final MessageDeframer deframer;

    /** Null if the client may send any number of requests. */
    private final @Nullable RequestCounter singleRequestMemory;

    private @Nullable ByteString singleRequest;
    private boolean hasTurn;
    private long demand;

    GrpcRequestReader(
            GrpcCall call,
            HttpExchange exchange,
            MethodDescriptor<Object, Object> method,
            Limits limits,
            @Nullable Decompressor decompressor) {
        this.call = call;
        this.body = exchange.body();
        this.marshaller = method.getRequestMarshaller();
        this.messageBytesMax = limits.messageBytes();
        this.decompressor = decompressor;
        this.deframer = new MessageDeframer(messageBytesMax);
        this.singleRequestMemory =
                method.getType().clientSendsOneMessage()
                        ? new RequestCounter(limits.memory(), exchange.eventLoop())
                        : null;
    }

    /** Allows further requests, which {@link #resume} then delivers. */
    void addDemand(int messages) {
        demand += messages;
    }

    void resume() {
        if (singleRequestMemory == null) {
            body.resume();
        } else {
            deliverSingleRequest();
        }
    }

    @Override
    public void onData(ByteBuf data) {
        try {
            if (singleRequestMemory != null) {
                readSingleRequest(data, singleRequestMemory);
            } else if (demand == 0) {
                body.pause();
            } else {
                readStream(data);
            }
        } catch (StatusRuntimeException invalid) {
            call.abort(invalid.getStatus());
        }
    }

    private void readStream(ByteBuf data) {
        MessageDeframer.Message message = deframer.read(data);
        if (message != null) {
            demand--;
            call.onRequest(parse(decompress(message)));
        }
    }

    private void readSingleRequest(ByteBuf data, RequestCounter memory) {
        if (singleRequest != null) {
            throw internal("the client sent a second request to a method that takes one");
        }
        int readable = data.readableBytes();
        MessageDeframer.Message message = deframer.read(data);
        int bytes = readable - data.readableBytes();
        if (message != null) {
            singleRequest = decompress(message);
            bytes += Math.max(0, singleRequest.size() - message.bytes().size());
        }
        if (!memory.tryAdd(bytes)) {
            throw EtcdError.TOO_MANY_REQUESTS.exception();
        }
    }

    @Override
    public void onEnd() {
        if (deframer.isInsideMessage()) {
            call.abort(internal("the request ended in the middle of a message").getStatus());
        } else if (singleRequestMemory == null || singleRequest == null) {
            call.onHalfClose();
        } else {
            call.onRequestSize(singleRequest.size());
            singleRequestMemory.awaitTurn(this::onWaitEnded);
        }
    }

    /** An incomplete call counts as in flight, so a client that has died must not keep it. */
    @Override
    public void onStalled() {
        if (singleRequestMemory != null) {
            call.abort(
                    Status.DEADLINE_EXCEEDED.withDescription(
                            "the client has stopped sending its request"));
        }
    }

    private void onWaitEnded(boolean granted) {
        if (granted) {
            hasTurn = true;
            deliverSingleRequest();
        } else {
            call.abort(EtcdError.TOO_MANY_REQUESTS.exception().getStatus());
        }
    }

    private void deliverSingleRequest() {
        ByteString bytes = singleRequest;
        if (bytes == null || !hasTurn || demand == 0) {
            return;
        }
        singleRequest = null;
        try {
            call.onRequest(parse(bytes));
            call.onHalfClose();
        } catch (StatusRuntimeException invalid) {
            call.abort(invalid.getStatus());
        }
    }

    private ByteString decompress(MessageDeframer.Message message) {
        if (!message.compressed()) {
            return message.bytes();
        }
        if (decompressor == null) {
            throw internal("grpc: compressed flag set with identity or empty encoding");
        }
        try (InputStream plain = decompressor.decompress(message.bytes().newInput())) {
            byte[] bytes = plain.readNBytes(messageBytesMax);
            if (plain.read() >= 0) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription(
                                "grpc: received message after decompression larger than max "
                                        + messageBytesMax)
                        .asRuntimeException();
            }
            return UnsafeByteOperations.unsafeWrap(bytes);
        } catch (IOException corrupt) {
            throw internal("grpc: failed to decompress the received message");
        }
    }

    private Object parse(ByteString bytes) {
        if (marshaller instanceof MethodDescriptor.PrototypeMarshaller<?> protobuf
                && protobuf.getMessagePrototype() instanceof MessageLite prototype) {
            try {
                return prototype.getParserForType().parseFrom(bytes);
            } catch (InvalidProtocolBufferException malformed) {
                throw internal("Invalid protobuf byte sequence");
            }
        }
        return marshaller.parse(bytes.newInput());
    }

    private static StatusRuntimeException internal(String description) {
        return Status.INTERNAL.withDescription(description).asRuntimeException();
    }

    /** Stops counting the single request: the service has responded to it. */
    void releaseMemory() {
        if (singleRequestMemory != null) {
            singleRequestMemory.release();
        }
    }

    /** Drops the requests that were not delivered, and ignores all later ones. */
    void close() {
        singleRequest = null;
        deframer.reset();
        releaseMemory();
        body.discard();
    }
}
