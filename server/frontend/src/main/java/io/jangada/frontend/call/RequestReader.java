package io.jangada.frontend.call;

import com.google.protobuf.Message;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.frontend.admission.RequestCost;
import io.jangada.frontend.admission.RequestErrors;
import io.jangada.frontend.http.RequestBody;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.MemoryKind;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/**
 * Reads the requests of a call, and delivers each when the call asks for one. A request waits for
 * memory twice: before it is uploaded, and before it is parsed. Reading pauses meanwhile. A
 * subclass knows the encoding, and throws {@link StatusRuntimeException} for an invalid request.
 * Owned by the call's event loop.
 *
 * @param <R> a request that is complete, but not parsed
 */
public abstract class RequestReader<R> implements RequestBody.Listener, CallMemory.WaitListener {
    /** The heap that a request takes once it is parsed, and the elements among that. */
    public record Cost(long bytes, long elements) {
        public static Cost of(long messageBytes, long elements) {
            return new Cost(RequestCost.of(messageBytes, elements), elements);
        }
    }

    protected final CallMemory memory;
    protected final boolean singleRequest;
    private final ServiceCall call;
    protected final RequestBody body;
    private @Nullable R received;
    private @Nullable Cost cost;
    private boolean waiting;
    private boolean delivering;
    private boolean inputEnded;
    private boolean finished;

    protected RequestReader(ServiceCall call, RequestBody body) {
        this.call = call;
        this.body = body;
        this.memory = call.memory();
        this.singleRequest = call.method().hasSingleRequest();
    }

    /**
     * Reads some of {@code data}, or {@linkplain #reserveUpload waits}. Null until a request ends.
     */
    protected abstract @Nullable R read(ByteBuf data);

    /**
     * Returns the request that the end of the body or of a WebSocket's message completes, if any.
     *
     * @param last whether nothing can follow
     */
    protected abstract @Nullable R readEnd(boolean last);

    /** Returns whether the client has to go on, because a request or its end is missing. */
    protected abstract boolean awaitsInput();

    /** Forgets what has arrived of a request. */
    protected abstract void dropUpload();

    protected abstract Cost measure(R request);

    /** Throws {@link #reportShortage} for a request with more than the affordable elements. */
    protected abstract Message parse(R request, Cost measured, long elementsAffordable);

    /** If this returns false, {@link #read} is called again once the memory is reserved. */
    protected final boolean reserveUpload(int bytes) {
        waiting = !memory.reserveUpload(bytes, this);
        return !waiting;
    }

    protected final long elementsMax() {
        return RequestCost.elementsMax(memory.client().account().totalBytes());
    }

    protected final StatusRuntimeException reportShortage() {
        memory.client().account().reportShortage(MemoryKind.REQUESTS);
        return RequestErrors.TOO_MANY_REQUESTS;
    }

    /** Goes on in a task of its own, so that no request is delivered while another is handled. */
    final void onDemand() {
        if (!delivering) {
            call.eventLoop().execute(this::resume);
        }
    }

    private void resume() {
        advance();
        body.resume();
    }

    @Override
    public final boolean onData(ByteBuf data) {
        if (inputEnded || finished) {
            data.skipBytes(data.readableBytes());
        } else if (waiting || (!singleRequest && call.demand == 0)) {
            return false;
        } else {
            receive(() -> read(data));
            advance();
        }
        return true;
    }

    @Override
    public final void onEnd(boolean last) {
        if (received == null && !inputEnded && !finished) {
            receive(() -> readEnd(last));
        }
        inputEnded |= last || (singleRequest && received != null);
        advance();
    }

    private void receive(Supplier<@Nullable R> reading) {
        try {
            R request = reading.get();
            received = request == null ? received : request;
        } catch (StatusRuntimeException invalid) {
            abort(invalid.getStatus());
        }
    }

    @Override
    public final boolean mayBeSilent() {
        return waiting || inputEnded || !awaitsInput();
    }

    @Override
    public final void onWaitEnded(boolean granted) {
        waiting = false;
        if (granted) {
            resume();
        } else {
            abort(RequestErrors.NO_MEMORY);
        }
    }

    @Override
    public final void onFailed(Status failure) {
        boolean resumes =
                failure.equals(RequestErrors.NO_MEMORY) && !singleRequest && !call.isJson();
        abort(resumes ? RequestErrors.NO_MEMORY_FOR_STREAM : failure);
    }

    private void advance() {
        if (received != null && call.demand > 0 && !waiting && (inputEnded || !singleRequest)) {
            deliver(received);
        }
        if (inputEnded && received == null && !finished) {
            finished = true;
            call.onHalfClose();
        }
    }

    private void deliver(R unparsed) {
        Message request;
        try {
            cost = cost == null ? measure(unparsed) : cost;
            waiting = !memory.reserveRequest(cost.bytes(), this);
            if (waiting) {
                return;
            }
            request =
                    parse(unparsed, cost, RequestCost.elementsAffordable(memory, cost.elements()));
        } catch (StatusRuntimeException invalid) {
            abort(invalid.getStatus());
            return;
        }
        received = null;
        cost = null;
        dropUpload();
        memory.releaseUpload();
        call.demand--;
        delivering = true;
        call.onRequest(request);
        delivering = false;
        if (!singleRequest) {
            memory.releaseRequest(); // The service reserves what it keeps.
        }
    }

    /** The service may have closed the call on another thread, and reading must stop at once. */
    private void abort(Status status) {
        call.abort(status);
        call.release();
    }

    /** Drops the requests that were not delivered, and ignores all later ones. */
    final void close() {
        finished = true;
        waiting = false;
        received = null;
        dropUpload();
        memory.releaseUpload();
        memory.releaseRequest();
        body.resume();
    }
}
