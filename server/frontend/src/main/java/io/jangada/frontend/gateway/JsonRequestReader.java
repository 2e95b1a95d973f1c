package io.jangada.frontend.gateway;

import com.google.protobuf.Message;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.frontend.admission.RequestCost;
import io.jangada.frontend.admission.RequestErrors;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.http.RequestBody;
import io.jangada.frontend.http.RequestSource;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.MemoryKind;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.Http2Headers;

import org.jspecify.annotations.Nullable;

/**
 * Reads the JSON requests of one call. It delivers a request when the service asks for one and its
 * memory is reserved, and reads no further until then. Owned by the call's event loop.
 */
final class JsonRequestReader implements RequestBody.Listener {
    private final HttpExchange exchange;
    private final RequestSource source;
    private final CallMemory memory;
    private final JsonCall call;
    private final boolean singleRequest;
    private final int messageBytesMax;
    private final long elementsMax;
    private final JsonSplitter splitter;
    private final JsonUpload upload;

    /** Whether the call cannot go on before the end of the HTTP body. */
    private final boolean needsBodyEnd;

    private JsonSplitter.@Nullable Text received;
    private boolean awaitingMemory;
    private long demand;
    private boolean deliveredAny;
    private boolean messageEnded;
    private boolean inputEnded;
    private boolean finished;

    /**
     * @param messageBytesMax the size limit for a request in protobuf encoding
     */
    JsonRequestReader(
            HttpExchange exchange,
            RequestSource source,
            ServiceMethod method,
            Http2Headers headers,
            JsonResponseSink out,
            int messageBytesMax) {
        this.exchange = exchange;
        this.source = source;
        this.memory = exchange.memory();
        this.messageBytesMax = messageBytesMax;
        this.elementsMax = RequestCost.elementsMax(memory.client().account().totalBytes());
        this.singleRequest = method.hasSingleRequest();
        int textBytesMax = textBytesMax(messageBytesMax);
        this.splitter = new JsonSplitter(textBytesMax, messageBytesMax / 2 * 3);
        this.needsBodyEnd = singleRequest && source instanceof RequestBody;
        long length =
                needsBodyEnd ? exchange.headers().getLong(HttpHeaderNames.CONTENT_LENGTH, 0) : 0;
        this.upload =
                new JsonUpload(
                        memory,
                        length > 0 ? (int) Math.min(length, textBytesMax) : textBytesMax,
                        length > 0);
        this.call =
                new JsonCall(
                        exchange,
                        method,
                        headers,
                        new JsonResponseWriter(exchange, out, this::onFirstResponse),
                        this);
    }

    void start() {
        call.start();

        advance();
        source.read(this);
    }

    /** Base64 adds a third to a request, and field names and whitespace add more. */
    static int textBytesMax(int messageBytesMax) {
        return 2 * messageBytesMax;
    }

    /** In a separate task, so that no request is delivered while another is being handled. */
    void addDemand(int messages) {
        exchange.eventLoop()
                .execute(() -> {
                    demand += messages;
                    resume();
                });
    }

    private void resume() {
        advance();
        source.resume();
    }

    @Override
    public void onData(ByteBuf data) {
        if (splitter.isSkipping()) {
            data.skipBytes(data.readableBytes());
        } else if (awaitingMemory || received != null || (demand == 0 && !singleRequest)) {
            source.pause();
        } else if (splitter.bytes() < upload.reservedBytes()) {
            received = splitter.read(data, upload.reservedBytes());
            advance();
        } else {
            awaitingMemory = !upload.grow(this::onWaitEnded);
            if (upload.reservedBytes() <= splitter.bytes()) {
                splitter.discard();
                call.abort(tooLarge()); // The body is longer than it has declared.
            }
        }
    }

    /** An object that is incomplete at the end of its message is malformed. */
    @Override
    public void onMessageEnd() {
        messageEnded = true;
        if (received == null) {
            received = splitter.takeRest();
        }
        advance();
    }

    @Override
    public void onEnd() {
        inputEnded = true;
        onMessageEnd();
    }

    @Override
    public void onFailed(RequestBody.Failure failure) {
        call.abort(
                switch (failure) {
                    case STALLED -> RequestErrors.STALLED;
                    case QUEUE_FULL -> RequestErrors.NO_MEMORY;
                });
    }

    private void onWaitEnded(boolean granted) {
        awaitingMemory = false;
        if (!granted) {
            call.abort(RequestErrors.NO_MEMORY);
        }
        resume();
    }

    private void advance() {
        if (finished) {
            return;
        }
        if (splitter.isTooLarge()) {
            upload.release();
        } else if (received == null && inputEnded && !deliveredAny) {
            received = JsonSplitter.Text.EMPTY_OBJECT;
        }
        JsonSplitter.Text text = received;
        if (text != null && demand > 0 && !awaitingMemory) {
            // Parsing a string takes no more copies of it than executing the request does.
            long cost =
                    RequestCost.of(
                            Math.max(text.utf8().size(), text.stringBytes()),
                            Math.min(text.elementsMax(), elementsMax));
            awaitingMemory = !memory.reserveRequest(cost, this::onWaitEnded);
            if (!awaitingMemory) {
                deliver(text, cost);
            }
        }
        source.setIdle(received != null || (splitter.bytes() == 0 && !needsBodyEnd));
        if (received == null && messageEnded) {
            messageEnded = false;
            finishMessage();
        }
    }

    /** As in etcd, input after the request of a single-request method is ignored. */
    private void deliver(JsonSplitter.Text text, long reservedBytes) {
        received = null;
        deliveredAny = true;
        demand--;
        long reserved = Math.min(text.elementsMax(), elementsMax);
        long affordable = RequestCost.elementsAffordable(memory, reserved);
        boolean isShort = affordable < reserved;
        JsonRequestParser parser =
                new JsonRequestParser(
                        text.utf8(),
                        call.method().requestPrototype(),
                        isShort ? affordable : elementsMax);
        Message request;
        try {
            request = parser.parse();
        } catch (StatusRuntimeException invalid) {
            if (isShort && parser.elements() > affordable) {
                memory.client().account().reportShortage(MemoryKind.REQUESTS);
                call.abort(RequestErrors.NO_MEMORY);
            } else {
                call.abort(invalid.getStatus());
            }
            return;
        }
        upload.release();
        if (request.getSerializedSize() > messageBytesMax) {
            call.abort(tooLarge());
        } else if (singleRequest) {
            splitter.discard();
            long cost = RequestCost.of(request.getSerializedSize(), parser.elements());
            boolean _ = memory.reserveRequest(Math.min(cost, reservedBytes), this::onWaitEnded);
            call.onRequest(request);
        } else {
            call.onRequest(request);
            memory.releaseRequest(); // The service reserves what it keeps.
        }
    }

    private void finishMessage() {
        if (splitter.isTooLarge()) {
            // Only now: most clients miss a response that arrives while they are still sending.
            call.abort(tooLarge());
        } else if (inputEnded || (deliveredAny && singleRequest)) {
            finished = true;
            call.onHalfClose();
        }
    }

    private Status tooLarge() {
        return Status.RESOURCE_EXHAUSTED.withDescription(
                "the request is larger than the limit of " + messageBytesMax + " bytes");
    }

    private void onFirstResponse() {
        if (singleRequest && deliveredAny) {
            memory.releaseRequest();
        }
    }

    /** Drops what was not delivered. Reading goes on, to notice when the client disconnects. */
    void close() {
        finished = true;
        received = null;
        splitter.discard();
        upload.release();
        memory.releaseRequest();
        source.resume();
    }
}
