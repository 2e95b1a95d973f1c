package io.jangada.frontend.gateway;

import com.google.protobuf.Message;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.frontend.admission.RequestCost;
import io.jangada.frontend.call.RequestReader;
import io.jangada.frontend.http.RequestBody;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

/**
 * Reads JSON requests. One of unknown length is first taken to be small, and then to be as large as
 * it may be. As in etcd, input after the request of a single-request method is ignored.
 */
final class JsonRequestReader extends RequestReader<JsonSplitter.Text> {
    static final long WEBSOCKET = -1;

    private static final int SMALL_BYTES = (int) MemoryAccount.SMALL_BYTES_MAX;

    private final Message prototype;
    private final int messageBytesMax;
    private final JsonSplitter splitter;
    private final boolean lengthKnown;
    private final boolean needsBodyEnd;
    private final int uploadBytesMax;

    /** How much of the request may be kept, once a wait has ended. */
    private int uploadBytes = (int) CallMemory.INCLUDED_BYTES;

    /** Holds the start of a large request that waits, which would otherwise hold up small ones. */
    private @Nullable Reservation queued;

    private boolean parsedAny;

    /**
     * @param length of the HTTP body, 0 if that is unknown, or {@link #WEBSOCKET}
     * @param messageBytesMax the size limit for a request in protobuf encoding
     */
    JsonRequestReader(JsonCall call, RequestBody body, long length, int messageBytesMax) {
        super(call, body);
        int textBytesMax = textBytesMax(messageBytesMax);
        this.prototype = call.method().requestPrototype();
        this.messageBytesMax = messageBytesMax;
        this.splitter = new JsonSplitter(textBytesMax, messageBytesMax / 2 * 3);
        this.lengthKnown = singleRequest && length > 0;
        this.needsBodyEnd = singleRequest && length != WEBSOCKET;
        this.uploadBytesMax = lengthKnown ? (int) Math.min(length, textBytesMax) : textBytesMax;
    }

    /** Base64 adds a third to a request, and field names and whitespace add more. */
    static int textBytesMax(int messageBytesMax) {
        return 2 * messageBytesMax;
    }

    @Override
    protected JsonSplitter.@Nullable Text read(ByteBuf data) {
        if (splitter.bytes() >= uploadBytes && !splitter.isSkipping()) {
            growUpload();
            return null;
        }
        JsonSplitter.Text text = splitter.read(data, uploadBytes);
        if (splitter.isTooLarge()) {
            dropUpload();
            memory.releaseUpload();
        } else if (text != null && singleRequest) {
            splitter.discard();
        }
        return text;
    }

    private void growUpload() {
        if (uploadBytes >= uploadBytesMax) {
            throw tooLarge(); // The body is longer than it has declared.
        }
        if (uploadBytes == SMALL_BYTES) {
            queued = queued == null ? memory.newReservation(MemoryKind.BACKLOG) : queued;
            if (queued.tryResize(SMALL_BYTES)) {
                memory.releaseUpload();
            }
        }
        uploadBytes = lengthKnown || uploadBytes >= SMALL_BYTES ? uploadBytesMax : SMALL_BYTES;
        boolean _ = reserveUpload(uploadBytes);
    }

    @Override
    protected void dropUpload() {
        var _ = splitter.takeRest();
        uploadBytes = (int) CallMemory.INCLUDED_BYTES;
        if (queued != null) {
            queued.clear();
        }
    }

    /** An object that is incomplete at the end of its message is malformed. */
    @Override
    protected JsonSplitter.@Nullable Text readEnd(boolean last) {
        if (splitter.isTooLarge()) {
            // Only now: most clients miss a response that arrives while they are still sending.
            throw tooLarge();
        }
        JsonSplitter.Text rest = splitter.takeRest();
        return rest == null && last && !parsedAny ? JsonSplitter.Text.EMPTY_OBJECT : rest;
    }

    @Override
    protected boolean awaitsInput() {
        return needsBodyEnd || splitter.bytes() > 0 || splitter.isSkipping();
    }

    /** Parsing a string takes no more copies of it than executing the request does. */
    @Override
    protected Cost measure(JsonSplitter.Text text) {
        return Cost.of(
                Math.max(text.utf8().size(), text.stringBytes()),
                Math.min(text.elementsMax(), elementsMax()));
    }

    @Override
    protected Message parse(JsonSplitter.Text text, Cost measured, long elementsAffordable) {
        parsedAny = true;
        boolean isShort = elementsAffordable < measured.elements();
        long limit = isShort ? elementsAffordable : elementsMax();
        JsonRequestParser parser = new JsonRequestParser(text.utf8(), prototype, limit);
        Message request;
        try {
            request = parser.parse();
        } catch (StatusRuntimeException invalid) {
            throw isShort && parser.elements() > limit ? reportShortage() : invalid;
        }
        if (request.getSerializedSize() > messageBytesMax) {
            throw tooLarge();
        }
        long bytes = RequestCost.of(request.getSerializedSize(), parser.elements());
        boolean _ = memory.reserveRequest(Math.min(bytes, measured.bytes()), this);
        return request;
    }

    private StatusRuntimeException tooLarge() {
        return Status.RESOURCE_EXHAUSTED
                .withDescription(
                        "the request is larger than the limit of " + messageBytesMax + " bytes")
                .asRuntimeException();
    }
}
