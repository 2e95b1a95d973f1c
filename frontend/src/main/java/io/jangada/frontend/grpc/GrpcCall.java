package io.jangada.frontend.grpc;

import com.google.protobuf.MessageLite;

import io.grpc.Decompressor;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.jangada.frontend.admission.AdmissionController;
import io.jangada.frontend.admission.RequestErrors;
import io.jangada.frontend.admission.ResponseErrors;
import io.jangada.frontend.call.ClientKind;
import io.jangada.frontend.call.ExchangeCallContext;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.frontend.http.Dismissal;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.streaming.MessageBatch;
import io.jangada.frontend.streaming.StreamedMessage;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicLong;

/**
 * One gRPC call, between its exchange and its service. The service may call it on any thread, one
 * at a time. The service's listener is called on the event loop, in the call's context.
 */
final class GrpcCall extends ServiceCall implements CallMemory.Compactable {
    /** A stream is ready while less than this waits for the socket. */
    static final int READY_BYTES = 512;

    /**
     * The heap of an open call's stream, exchange and interceptors, as ClientCostTest measures it.
     */
    private static final int OPEN_CALL_BYTES = 1728;

    /** The memory that a waiting message takes besides its bytes. */
    private static final int MESSAGE_OVERHEAD_BYTES = 256;

    /** etcd's Go client takes this for a request that was never sent, and repeats even a write. */
    private static final Status NOT_SENT =
            Status.UNAVAILABLE.withDescription("there is no connection available");

    private static final String KEEP_ALIVE = "etcdserverpb.Lease/LeaseKeepAlive";

    private final HttpExchange exchange;
    private final ServerMethodDefinition<Object, Object> method;
    private final boolean singleResponse;
    private final AdmissionController.Permit permit;
    private final GrpcRequestReader reader;
    private final GrpcResponseWriter writer;
    private final AtomicLong unsentBytes = new AtomicLong();

    // A single response is held until the status is known. Used by the responding thread.
    private @Nullable Metadata heldHeaders;
    private @Nullable Object heldResponse;

    // Owned by the event loop.
    private boolean starting;

    GrpcCall(
            HttpExchange exchange,
            ServerMethodDefinition<Object, Object> method,
            AdmissionController.Permit permit,
            int messageBytesMax,
            @Nullable Decompressor decompressor) {
        super(method.getMethodDescriptor(), new ExchangeCallContext(exchange, false));
        this.exchange = exchange;
        this.method = method;
        this.singleResponse = method.getMethodDescriptor().getType().serverSendsOneMessage();
        this.permit = permit;
        this.reader = new GrpcRequestReader(this, exchange, messageBytesMax, decompressor);
        this.writer = new GrpcResponseWriter(exchange);
    }

    void start() {
        exchange.body().read(reader);
        exchange.whenEnded(this::onEnded);
        exchange.memory().setCompactable(this);
        if (!singleResponse) {
            exchange.allowPauses();
        }
        starting = true;
        runService(() -> {
            Metadata metadata = GrpcHeaders.toMetadata(exchange.headers());
            listener = method.getServerCallHandler().startCall(this, metadata);
            if (!singleResponse) {
                listener.onReady();
            }
        });
        starting = false;
    }

    @Override
    public long compact() {
        long bytes = OPEN_CALL_BYTES + GrpcHeaders.metadataBytes(exchange.headers());
        ClientKind _ = context.clientKind(); // The context remembers it.
        exchange.dropHeaders();
        return bytes;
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
    public void abort(Status status) {
        if (closed) {
            reader.close();
            return;
        }
        context.reportAbort(status);
        closed = true;
        cancelled = true;
        release();
        exchange.runInOrder(() -> finish(status, new Metadata()));
        notifyEnd();
    }

    @Override
    protected void release() {
        permit.release();
        reader.close();
    }

    @Override
    public void request(int messages) {
        if (exchange.eventLoop().inEventLoop() && starting) {
            reader.addDemand(messages); // Nothing has arrived yet.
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
    public void sendHeaders(Metadata headers) {
        if (singleResponse) {
            heldHeaders = headers;
            return;
        }
        exchange.runInOrder(() -> {
            // A call counts only until its response starts, so that a slow reader does not block
            // other clients.
            permit.release();
            reader.releaseSingleRequest();
            writer.writeHeaders(headers);
        });
    }

    @Override
    public void sendMessage(Object message) {
        if (closed) {
            StreamedMessage.drop(message);
        } else if (singleResponse) {
            heldResponse = message;
        } else {
            long bytes = MESSAGE_OVERHEAD_BYTES + sizeOf(message);
            unsentBytes.addAndGet(bytes);
            exchange.runInOrder(() -> writer.writeMessage(message, () -> onSent(bytes)));
        }
    }

    private static long sizeOf(Object message) {
        return switch (message) {
            case MessageLite whole -> whole.getSerializedSize();
            case MessageBatch batch -> batch.encodedBytes();
            default -> READY_BYTES;
        };
    }

    private void onSent(long bytes) {
        long unsent = unsentBytes.addAndGet(-bytes);
        boolean becameReady = unsent < READY_BYTES && unsent + bytes >= READY_BYTES;
        if ((becameReady || unsent == 0) && !closed) {
            runService(listener::onReady);
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        Metadata headers = heldHeaders;
        Object response = heldResponse;
        heldResponse = null; // It may be large, and the client may read its copy slowly.
        if (closed) {
            StreamedMessage.drop(response);
            return;
        }
        if (status.isOk()
                && response instanceof MessageLite whole
                && !exchange.memory().tryKeepResponse(whole.getSerializedSize())) {
            close(ResponseErrors.NO_MEMORY, new Metadata());
            return;
        }
        closed = true;
        exchange.runInOrder(() -> {
            release();
            if (status.isOk() && headers != null && response != null) {
                writer.writeHeaders(headers);
            }
            if (status.isOk() && response != null) {
                writer.writeMessage(response, null);
            } else {
                StreamedMessage.drop(response);
            }
            finish(status, trailers);
        });
    }

    /** Sends {@link EtcdError#BEHIND} in the form that makes the client try another member. */
    private void finish(Status status, Metadata trailers) {
        String text = status.getDescription();
        boolean behind = text != null && text.startsWith(RequestErrors.BEHIND_TEXT);
        ClientKind client = behind ? context.clientKind() : ClientKind.OTHER;
        if (!client.isBalancedByGrpc()) {
            writer.close(status, trailers);
        } else if (client == ClientKind.JETCD && !writer.hasStarted()) {
            exchange.refuse();
        } else {
            exchange.dismissClient(dismissalOf(client));
            writer.close(singleResponse ? NOT_SENT : status, trailers);
        }
    }

    /** A lease has time for few attempts, so the next one must reach another member. */
    private Dismissal dismissalOf(ClientKind client) {
        if (!getMethodDescriptor().getFullMethodName().equals(KEEP_ALIVE)) {
            return Dismissal.AT_ONCE;
        }
        return client == ClientKind.GO ? Dismissal.BEFORE_RETRY : Dismissal.FAILING_RECONNECT;
    }

    @Override
    public boolean isReady() {
        return !closed && unsentBytes.get() < READY_BYTES;
    }
}
