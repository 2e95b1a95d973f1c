package io.jangada.frontend.grpc;

import io.grpc.Decompressor;
import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.frontend.admission.AdmissionController;
import io.jangada.frontend.admission.RequestErrors;
import io.jangada.frontend.admission.ResponseErrors;
import io.jangada.frontend.call.CallObserver;
import io.jangada.frontend.call.ClientKind;
import io.jangada.frontend.call.RequestHeaders;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.http.Dismissal;
import io.jangada.frontend.http.Http2Exchange;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.streaming.MessageBatch;
import io.jangada.frontend.streaming.StreamedMessage;
import io.netty.handler.codec.http2.Http2Headers;

import org.jspecify.annotations.Nullable;

/**
 * A call over gRPC, which {@link GrpcRequestReader} reads and {@link GrpcResponseWriter} writes.
 */
final class GrpcCall extends ServiceCall implements CallMemory.Compactable {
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

    private final AdmissionController.Permit permit;
    private final GrpcRequestReader reader;
    private final GrpcResponseWriter writer;

    /** Of a stream's responses. Guarded by this. */
    private long unsentBytes;

    // Owned by the event loop.
    private boolean starting;

    GrpcCall(
            Http2Exchange exchange,
            ServiceMethod method,
            AdmissionController.Permit permit,
            RequestParser parser,
            @Nullable Decompressor decompressor) {
        super(exchange, method);
        this.permit = permit;
        this.reader = new GrpcRequestReader(this, exchange, parser, decompressor);
        this.writer = new GrpcResponseWriter(exchange);
    }

    void start() {
        exchange.body().read(reader);
        exchange.memory().setCompactable(this);
        starting = true;
        begin();
        starting = false;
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

    /** The memory account paces large requests, so they are no reason to shed other calls. */
    void onRequestSize(int bytes) {
        if (bytes > MemoryAccount.SMALL_BYTES_MAX) {
            permit.release();
        } else {
            permit.setRequestBytes(bytes);
        }
    }

    @Override
    protected void release() {
        permit.release();
        reader.close();
    }

    @Override
    public void readRequests(int messages) {
        if (starting) {
            reader.addDemand(messages); // Nothing has arrived yet.
            return;
        }

        if (exchange.eventLoop().inEventLoop() && reader.isDelivering()) {
            reader.addDemand(messages); // The reader goes on when this request has been handled.
            return;
        }
        // In a task of its own, so that no request is delivered while another is being handled.
        exchange.eventLoop()
                .execute(() -> {
                    reader.addDemand(messages);
                    reader.resume();
                });
    }

    @Override
    protected void sendMessage(Object message) {
        long bytes = MESSAGE_OVERHEAD_BYTES + sizeOf(message);
        addUnsent(bytes);
        exchange.runInOrder(() -> {
            // A call counts only until its response starts, so that a slow reader does not block
            // other clients.
            if (!writer.hasStarted()) {
                permit.release();
                reader.releaseSingleRequest();
            }
            writer.writeMessage(message, () -> onSent(bytes));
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
        if (response != null
                && !(response instanceof StreamedMessage)
                && !memory().tryKeepResponse(CallObserver.bytesOf(response))) {
            finish(null, ResponseErrors.NO_MEMORY, NO_TRAILERS);
            return;
        }
        exchange.runInOrder(() -> {
            release();
            if (response != null) {
                writer.writeLastMessage(response);
            } else {
                writeStatus(status, trailers);
            }
        });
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
            writer.close(status, trailers);
        } else if (client == ClientKind.JETCD && !writer.hasStarted()) {
            exchange.refuse();
        } else {
            exchange.dismissClient(dismissalOf(client));
            writer.close(method().hasSingleResponse() ? NOT_SENT : status, trailers);
        }
    }

    /**
     * Of the calls that only read a stream, etcd's Go client repeats just a backup. gRPC repeats
     * any call once if the server refuses its stream.
     */
    private boolean isRepeatedOnlyByGrpc() {
        return !writer.hasStarted()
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
