package io.jangada.frontend.grpc;

import static io.jangada.frontend.encoding.MessageEncoder.GRPC_PREFIX_BYTES;

import io.grpc.Decompressor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.frontend.admission.RequestErrors;
import io.jangada.frontend.admission.ResponseErrors;
import io.jangada.frontend.call.CallObserver;
import io.jangada.frontend.call.ClientKind;
import io.jangada.frontend.call.RequestHeaders;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.encoding.MessageEncoder;
import io.jangada.frontend.encoding.MessagePart;
import io.jangada.frontend.http.Dismissal;
import io.jangada.frontend.http.Http2Exchange;
import io.jangada.frontend.http.RequestBody;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.CallSlot;
import io.jangada.frontend.streaming.MessageBatch;
import io.jangada.frontend.streaming.PieceWriter;
import io.jangada.frontend.streaming.StreamedMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/**
 * A call over gRPC. It parses a short request straight from its frame, and writes a short response
 * straight into the socket's buffer. Responses are never compressed.
 */
final class GrpcCall extends ServiceCall implements CallSlot.Compactable {
    /** The heap of an open call's stream, exchange and checks, as ClientCostTest measures it. */
    private static final int OPEN_CALL_BYTES = 1728;

    /** What ties an open call to the login of its token. */
    private static final int LOGIN_BYTES = 64;

    /** A string and its array, without its text. */
    private static final long STRING_BYTES = 48;

    /** etcd's Go client takes this for a request that was never sent, and repeats even a write. */
    private static final Status NOT_SENT =
            Status.UNAVAILABLE.withDescription("there is no connection available");

    private static final String KEEP_ALIVE = "etcdserverpb.Lease/LeaseKeepAlive";
    private static final String BACKUP = "etcdserverpb.Maintenance/Snapshot";

    final RequestParser parser;
    final @Nullable Decompressor decompressor;
    private boolean responding;

    /** Known before the exchange drops its headers. A race only repeats the guess. */
    private @Nullable ClientKind clientKind;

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
        if (!awaitsOnlyRequest() || !parser.isShort(data)) {
            return false;
        }
        int length = data.readableBytes() - GRPC_PREFIX_BYTES;
        if (length > CallSlot.SMALL_REQUEST_BYTES) {
            exchange.countRequest(length);
        }
        if (tryServeUnparsed(data, GRPC_PREFIX_BYTES)) {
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
            body.read(setReader(new GrpcRequestReader(this, body)));
        }
    }

    private Http2Exchange stream() {
        return (Http2Exchange) exchange;
    }

    @Override
    public ClientKind clientKind() {
        ClientKind kind = clientKind == null ? ClientKind.of(exchange) : clientKind;
        clientKind = kind;
        return kind;
    }

    @Override
    public void dismissClient() {
        if (clientKind().isBalancedByGrpc()) {
            exchange.runInOrder(() -> stream().dismissClient(Dismissal.AT_ONCE));
        }
    }

    @Override
    public boolean hasAwaitedConnection() {
        return stream().hasAwaitedConnection();
    }

    @Override
    public long compact() {
        String token = RequestHeaders.token(headers()); // The call keeps it, to resolve its caller.
        ClientKind _ = clientKind(); // The call remembers it.
        exchange.dropHeaders();
        return OPEN_CALL_BYTES + (token == null ? 0 : LOGIN_BYTES + STRING_BYTES + token.length());
    }

    @Override
    protected void finish(@Nullable Object response, Status status) {
        long bytes =
                response == null || response instanceof StreamedMessage
                        ? 0
                        : CallObserver.bytesOf(response);
        if (bytes > CallMemory.INCLUDED_BYTES && !memory().tryKeepResponse(bytes)) {
            super.finish(null, ResponseErrors.NO_MEMORY);
        } else if (exchange.canRunAtOnce()) {
            finishOnLoop(response, status);
        } else {
            exchange.runInOrder(() -> finishOnLoop(response, status));
        }
    }

    private void finishOnLoop(@Nullable Object response, Status status) {
        release();
        if (response == null) {
            finishWithoutResponse(status);
        } else if (response instanceof StreamedMessage || !tryWriteShort(response)) {
            super.finish(response, status);
        }
    }

    private boolean tryWriteShort(Object response) {
        int bytes = GRPC_PREFIX_BYTES + CallObserver.bytesOf(response);
        try {
            return stream().tryWriteShortResponse(GrpcFormat.INSTANCE, response, bytes);
        } catch (RuntimeException | OutOfMemoryError fault) {
            super.finish(null, logFailure(fault));
            return true;
        }
    }

    /** Sends a refusal in the form that makes the client try another member. */
    private void finishWithoutResponse(Status status) {
        String text = status.getDescription();
        boolean behind = text != null && text.startsWith(RequestErrors.BEHIND_TEXT);
        ClientKind client = behind ? clientKind() : ClientKind.OTHER;
        if (status.getCode() == Status.Code.UNAVAILABLE && isRepeatedOnlyByGrpc()) {
            stream().dismissClient(Dismissal.AT_ONCE);
            stream().refuse();
        } else if (client == ClientKind.JETCD && !responding) {
            stream().refuse();
        } else if (client.isBalancedByGrpc()) {
            stream().dismissClient(dismissalOf(client));
            super.finish(null, method().hasSingleResponse() ? NOT_SENT : status);
        } else {
            super.finish(null, status);
        }
    }

    /**
     * Of the calls that only read a stream, etcd's Go client repeats just a backup. gRPC repeats
     * any call once if the server refuses its stream.
     */
    private boolean isRepeatedOnlyByGrpc() {
        return !responding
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

    /**
     * A long part is sent from its own buffer. A protobuf object waits on the heap, and takes
     * direct memory only as the socket takes it.
     */
    @Override
    protected ByteBuf encode(Object response) {
        if (response instanceof MessageBatch batch) {
            return batch.encode(exchange.allocator());
        }
        int bytes = GRPC_PREFIX_BYTES + CallObserver.bytesOf(response);
        ByteBuf framed =
                response instanceof MessagePart && bytes > CallMemory.INCLUDED_BYTES
                        ? exchange.allocator().directBuffer(bytes)
                        : Unpooled.wrappedBuffer(new byte[bytes]);
        try {
            GrpcFormat.INSTANCE.encode(response, framed.nioBuffer(0, bytes));
        } catch (RuntimeException | OutOfMemoryError fault) {
            framed.release();
            throw fault;
        }
        return framed.writerIndex(bytes);
    }

    @Override
    protected Future<?> write(ByteBuf response) {
        writeHeaders();
        return exchange.writeData(response, false);
    }

    /** A message that fails half-way ends the call with trailers in its middle. */
    @Override
    protected CompletableFuture<Status> writePieces(StreamedMessage response) {
        writeHeaders();
        MessageEncoder encoder = MessageEncoder.grpc(response.layout);
        return new PieceWriter(
                        response,
                        encoder,
                        exchange.allocator(),
                        eventLoop(),
                        (piece, _, _) -> write(piece))
                .start();
    }

    private void writeHeaders() {
        if (!responding) {
            responding = true;
            exchange.writeHeaders(GrpcHeaders.RESPONSE, false);
        }
    }

    @Override
    protected void writeStatus(Status status) {
        exchange.writeHeaders(
                responding ? GrpcHeaders.trailers(status) : GrpcHeaders.trailersOnly(status), true);
    }
}
