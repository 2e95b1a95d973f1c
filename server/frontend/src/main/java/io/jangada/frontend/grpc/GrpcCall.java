package io.jangada.frontend.grpc;

import io.grpc.Decompressor;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.frontend.admission.RequestErrors;
import io.jangada.frontend.admission.ResponseErrors;
import io.jangada.frontend.call.CallObserver;
import io.jangada.frontend.call.ClientKind;
import io.jangada.frontend.call.RequestHeaders;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.http.Dismissal;
import io.jangada.frontend.http.Http2Exchange;
import io.jangada.frontend.http.RequestBody;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.CallSlot;
import io.jangada.frontend.streaming.MessageBatch;
import io.jangada.frontend.streaming.StreamedMessage;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Headers;

import org.jspecify.annotations.Nullable;

/**
 * A call over gRPC. It parses a short request straight from its frame, and writes a short response
 * straight into the socket's buffer. For all else it creates a {@link GrpcRequestReader} or a
 * {@link GrpcResponseWriter}.
 */
final class GrpcCall extends ServiceCall implements CallSlot.Compactable {
    /** A stream is ready while less than this waits for the socket. */
    static final int READY_BYTES = 512;

    /** The heap of an open call's stream, exchange and checks, as ClientCostTest measures it. */
    private static final int OPEN_CALL_BYTES = 1728;

    /** What ties an open call to the login of its token. */
    private static final int LOGIN_BYTES = 64;

    /** A string and its array, without its text. */
    private static final long STRING_BYTES = 48;

    /** The memory that a waiting message takes besides its bytes. */
    private static final int MESSAGE_OVERHEAD_BYTES = 256;

    /** etcd's Go client takes this for a request that was never sent, and repeats even a write. */
    private static final Status NOT_SENT =
            Status.UNAVAILABLE.withDescription("there is no connection available");

    private static final String KEEP_ALIVE = "etcdserverpb.Lease/LeaseKeepAlive";
    private static final String BACKUP = "etcdserverpb.Maintenance/Snapshot";

    private final RequestParser parser;
    private final @Nullable Decompressor decompressor;

    /** Of a stream's responses. Guarded by this. */
    private long unsentBytes;

    // Owned by the event loop.
    private @Nullable GrpcRequestReader reader;
    private @Nullable GrpcResponseWriter writer;

    /** The requests that were asked for before there was a reader. */
    private int earlyDemand;

    GrpcCall(
            Http2Exchange exchange,
            ServiceMethod method,
            RequestParser parser,
            @Nullable Decompressor decompressor) {
        super(exchange, method);
        this.parser = parser;
        this.decompressor = decompressor;
    }

    void start() {
        exchange.setCompactable(this);
        begin();
    }

    @Override
    public boolean tryReadWholeBody(ByteBuf data) {
        if (earlyDemand == 0 || !method().hasSingleRequest() || !parser.isShort(data)) {
            return false;
        }
        int length = data.readableBytes() - MessageDeframer.PREFIX_BYTES;
        if (length > CallSlot.SMALL_REQUEST_BYTES) {
            exchange.countRequest(length);
        }
        if (tryServeUnparsed(data, MessageDeframer.PREFIX_BYTES)) {
            return true;
        }
        Object request;
        try {
            request = parser.tryParseShort(data);
        } catch (StatusRuntimeException invalid) {
            abort(invalid.getStatus());
            return true;
        }
        if (request != null) {
            onRequest(request);
            onHalfClose();
        }
        return request != null;
    }

    @Override
    public void onBodyOpened(RequestBody body) {
        if (!isClosed()) {
            reader = new GrpcRequestReader(this, body, parser, decompressor);
            reader.addDemand(earlyDemand);
            body.read(reader);
        }
    }

    private GrpcResponseWriter writer() {
        if (writer == null) {
            writer = new GrpcResponseWriter(exchange);
        }
        return writer;
    }

    @Override
    public Http2Headers headers() {
        return exchange.headers();
    }

    @Override
    public long compact() {
        String token = RequestHeaders.token(headers()); // The call keeps it, to resolve its caller.
        ClientKind _ = clientKind(); // The context remembers it.
        exchange.dropHeaders();
        return OPEN_CALL_BYTES + (token == null ? 0 : LOGIN_BYTES + STRING_BYTES + token.length());
    }

    @Override
    protected void release() {
        exchange.stopCounting();
        if (reader != null) {
            reader.close();
        }
    }

    @Override
    public void readRequests(int messages) {
        GrpcRequestReader open = reader;
        if (open == null) {
            earlyDemand += messages; // Nothing has arrived yet.
        } else if (open.isDelivering()) {
            open.addDemand(messages); // The reader goes on when this request has been handled.
        } else {
            // In a task of its own, so that no request is delivered while another is being handled.
            eventLoop()
                    .execute(() -> {
                        open.addDemand(messages);
                        open.resume();
                    });
        }
    }

    @Override
    protected void sendMessage(Object message) {
        long bytes = MESSAGE_OVERHEAD_BYTES + sizeOf(message);
        addUnsent(bytes);
        exchange.runInOrder(() -> {
            // A call counts only until its response starts, so that a slow reader does not block
            // other clients.
            if (!writer().hasStarted()) {
                exchange.stopCounting();
                if (reader != null) {
                    reader.releaseSingleRequest();
                }
            }
            writer().writeMessage(message, () -> onSent(bytes));
        });
    }

    private synchronized long addUnsent(long bytes) {
        unsentBytes += bytes;
        return unsentBytes;
    }

    private static long sizeOf(Object message) {
        if (message instanceof MessageBatch batch) {
            return batch.encodedBytes();
        }
        return message instanceof StreamedMessage ? READY_BYTES : CallObserver.bytesOf(message);
    }

    private void onSent(long bytes) {
        long unsent = addUnsent(-bytes);
        if (unsent == 0 || (unsent < READY_BYTES && unsent + bytes >= READY_BYTES)) {
            onReady();
        }
    }

    @Override
    protected void finish(@Nullable Object response, Status status, Metadata trailers) {
        long bytes =
                response == null || response instanceof StreamedMessage
                        ? 0
                        : CallObserver.bytesOf(response);
        if (bytes > CallMemory.INCLUDED_BYTES && !memory().tryKeepResponse(bytes)) {
            finish(null, ResponseErrors.NO_MEMORY, NO_TRAILERS);
        } else if (exchange.canRunAtOnce()) {
            writeEnd(response, status, trailers);
        } else {
            exchange.runInOrder(() -> writeEnd(response, status, trailers));
        }
    }

    private void writeEnd(@Nullable Object response, Status status, Metadata trailers) {
        release();
        if (response == null) {
            writeStatus(status, trailers);
        } else if (response instanceof StreamedMessage || !tryWriteShort(response)) {
            writer().writeMessage(response, null);
            writer().close(status, trailers);
        }
    }

    private boolean tryWriteShort(Object response) {
        int bytes = MessageDeframer.PREFIX_BYTES + CallObserver.bytesOf(response);
        try {
            return ((Http2Exchange) exchange)
                    .tryWriteShortResponse(GrpcFormat.INSTANCE, response, bytes);
        } catch (RuntimeException | OutOfMemoryError fault) {
            writer().close(logFailure(fault), NO_TRAILERS);
            return true;
        }
    }

    /** Sends a refusal in the form that makes the client try another member. */
    private void writeStatus(Status status, Metadata trailers) {
        if (status.getCode() == Status.Code.UNAVAILABLE && isRepeatedOnlyByGrpc()) {
            exchange.dismissClient(Dismissal.AT_ONCE);
            exchange.refuse();
            return;
        }
        String text = status.getDescription();
        boolean behind = text != null && text.startsWith(RequestErrors.BEHIND_TEXT);
        ClientKind client = behind ? clientKind() : ClientKind.OTHER;
        if (!client.isBalancedByGrpc()) {
            writer().close(status, trailers);
        } else if (client == ClientKind.JETCD && !writer().hasStarted()) {
            exchange.refuse();
        } else {
            exchange.dismissClient(dismissalOf(client));
            writer().close(method().hasSingleResponse() ? NOT_SENT : status, trailers);
        }
    }

    /**
     * Of the calls that only read a stream, etcd's Go client repeats just a backup. gRPC repeats
     * any call once if the server refuses its stream.
     */
    private boolean isRepeatedOnlyByGrpc() {
        return !writer().hasStarted()
                && method().hasSingleRequest()
                && !method().hasSingleResponse()
                && !method().name().equals(BACKUP)
                && clientKind() == ClientKind.GO;
    }

    /** A lease has time for few attempts, so the next one must reach another member. */
    private Dismissal dismissalOf(ClientKind client) {
        if (!method().name().equals(KEEP_ALIVE)) {
            return Dismissal.AT_ONCE;
        }
        return client == ClientKind.GO ? Dismissal.BEFORE_RETRY : Dismissal.FAILING_RECONNECT;
    }

    @Override
    public synchronized boolean isReady() {
        return !isClosed() && unsentBytes < READY_BYTES;
    }
}
