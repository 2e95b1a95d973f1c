package io.jangada.frontend.grpc;

import static io.jangada.frontend.grpc.RequestParser.internal;

import io.grpc.Decompressor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.frontend.admission.RequestCost;
import io.jangada.frontend.admission.RequestErrors;
import io.jangada.frontend.http.RequestBody;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.MemoryKind;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * Reads a stream of requests, or a long or late one, and delivers each when the service asks for
 * it. A request waits for memory twice: at its prefix for its length, and when it is complete for
 * its parsed form. A stream is read no further meanwhile. Owned by the call's event loop.
 */
final class GrpcRequestReader implements RequestBody.Listener, CallMemory.WaitListener {
    private enum State {
        PREFIX,
        AWAITING_UPLOAD,
        UPLOADING,

        /** A single request is complete, but the body has not ended. */
        RECEIVED,

        AWAITING_DEMAND,
        AWAITING_PARSE,
        CLOSED
    }

    private final GrpcCall call;
    private final RequestBody body;
    private final CallMemory memory;
    private final MessageDeframer deframer;
    private final RequestParser parser;
    private final @Nullable Decompressor decompressor;
    private final boolean singleRequest;
    private State state = State.PREFIX;
    private int length;
    private int elements;
    private MessageDeframer.@Nullable Message received;
    private long demand;
    private boolean delivering;

    GrpcRequestReader(
            GrpcCall call,
            RequestBody body,
            RequestParser parser,
            @Nullable Decompressor decompressor) {
        this.call = call;
        this.body = body;
        this.memory = call.memory();
        this.deframer = new MessageDeframer(parser.messageBytesMax);
        this.parser = parser;
        this.decompressor = decompressor;

        this.singleRequest = call.method().hasSingleRequest();
        body.setIdle(!singleRequest);
    }

    /** Allows further requests, which {@link #resume} then delivers. */
    void addDemand(int messages) {
        demand += messages;
    }

    /** Whether the service is handling a request of a stream. */
    boolean isDelivering() {
        return delivering;
    }

    void resume() {
        if (state == State.PREFIX) {
            body.resume();
        } else if (state == State.AWAITING_DEMAND && demand > 0) {
            reserveParsed();
        }
    }

    @Override
    public void onData(ByteBuf data) {
        try {
            switch (state) {
                case PREFIX -> readPrefix(data);
                case UPLOADING -> readMessage(data);
                default ->
                        throw internal(
                                "the client sent a second request to a method that takes one");
            }
        } catch (StatusRuntimeException invalid) {
            abort(invalid.getStatus());
        }
    }

    private void readPrefix(ByteBuf data) {
        if (!singleRequest && demand == 0) {
            body.pause();
            return;
        }
        body.setIdle(false);
        length = deframer.readLength(data);
        if (length < 0) {
            return;
        }
        memory.slot().countRequest(length);
        if (memory.reserveUpload(length, this)) {
            startUpload();
            readMessage(data);
        } else {
            state = State.AWAITING_UPLOAD;
            body.pause();
        }
    }

    private void startUpload() {
        state = State.UPLOADING;
        // A stream would keep the wider window for its later requests.
        if (singleRequest) {
            body.expect(length);
        }
    }

    private void readMessage(ByteBuf data) {
        received = deframer.read(data);
        if (received != null && singleRequest) {
            state = State.RECEIVED;
        } else if (received != null) {
            reserveParsed();
        }
    }

    @Override
    public void onEnd() {
        if (deframer.isInsideMessage()) {
            abort(internal("the request ended in the middle of a message").getStatus());
        } else if (state == State.RECEIVED) {
            state = State.AWAITING_DEMAND;
            resume();
        } else {
            call.onHalfClose();
        }
    }

    private void reserveParsed() {
        state = State.AWAITING_PARSE;
        try {
            long elementsMax = RequestCost.elementsMax(memory.client().account().totalBytes());
            RequestParser.Cost cost =
                    parser.measure(Objects.requireNonNull(received), decompressor, elementsMax);
            elements = (int) Math.min(cost.elements(), Integer.MAX_VALUE);
            if (memory.reserveRequest(cost.bytes(), this)) {
                deliver();
            } else {
                body.pause();
            }
        } catch (StatusRuntimeException invalid) {
            abort(invalid.getStatus());
        }
    }

    @Override
    public void onWaitEnded(boolean granted) {
        if (!granted) {
            abort(RequestErrors.NO_MEMORY);
        } else if (state == State.AWAITING_UPLOAD) {
            startUpload();
        } else if (state == State.AWAITING_PARSE) {
            deliver();
        }
        body.resume();
    }

    private void deliver() {
        if (elements > RequestCost.elementsAffordable(memory, elements)) {
            memory.client().account().reportShortage(MemoryKind.REQUESTS);
            abort(RequestErrors.NO_MEMORY);
            return;
        }
        Object request;
        try {
            request = parser.parse(Objects.requireNonNull(received), decompressor);
        } catch (StatusRuntimeException invalid) {
            abort(invalid.getStatus());
            return;
        }
        received = null;
        memory.releaseUpload();
        demand--;
        if (singleRequest) {
            state = State.CLOSED;
            call.onRequest(request);
            call.onHalfClose();
        } else {
            state = State.PREFIX;
            body.setIdle(true);
            delivering = true;
            try {
                call.onRequest(request);
            } finally {
                delivering = false;
            }
            memory.releaseRequest(); // The service reserves what it keeps.
        }
    }

    @Override
    public void onFailed(RequestBody.Failure failure) {
        abort(
                switch (failure) {
                    case STALLED -> RequestErrors.STALLED;
                    case QUEUE_FULL ->
                            singleRequest
                                    ? RequestErrors.NO_MEMORY
                                    : RequestErrors.NO_MEMORY_FOR_STREAM;
                });
    }

    /** The service may have closed the call on another thread, and reading must stop at once. */
    private void abort(Status status) {
        call.abort(status);
        close();
    }

    /** Stops counting a single request that was delivered: the service has responded to it. */
    void releaseSingleRequest() {
        if (state == State.CLOSED) {
            memory.releaseRequest();
        }
    }

    /** Drops the requests that were not delivered, and ignores all later ones. */
    void close() {
        state = State.CLOSED;
        received = null;
        deframer.reset();
        memory.releaseUpload();
        memory.releaseRequest();
        body.discard();
    }
}
