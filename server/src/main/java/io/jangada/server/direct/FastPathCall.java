package io.jangada.server.direct;

import com.google.protobuf.MessageLite;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.server.etcd.rpc.CallContext;
import io.jangada.server.streaming.StreamedMessage;
import io.netty.util.concurrent.EventExecutor;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import javax.net.ssl.SSLSession;

/**
 * A unary call on the fast path, whose request has arrived in full. Owned by its event loop, except
 * that a blocking task may send the response and check whether the call has ended.
 */
final class FastPathCall extends CallContext {
    private static final ServerCall.Listener<MessageLite> NO_LISTENER =
            new ServerCall.Listener<>() {};

    private final FastPathConnection connection;
    private final int stream;
    private final ServerMethodDefinition<MessageLite, Object> method;
    private final Runnable releaseAdmission;
    private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

    private ServerCall.Listener<MessageLite> service = NO_LISTENER;
    private @Nullable MessageLite request;
    private boolean started;
    private boolean requested;

    /** Whether the call has its response or was cancelled, so that nothing more is written. */
    private boolean finished;

    /**
     * @param releaseAdmission runs once, when the call has its response or is cancelled
     */
    FastPathCall(
            FastPathConnection connection,
            int stream,
            ServerMethodDefinition<MessageLite, Object> method,
            Runnable releaseAdmission) {
        this.connection = connection;
        this.stream = stream;
        this.method = method;
        this.releaseAdmission = releaseAdmission;
    }

    void start(Metadata metadata, MessageLite request) {
        this.request = request;
        serve(() ->
                service =
                        method.getServerCallHandler()
                                .startCall(new BufferedServerCall(), metadata));
        started = true;
        deliver();
    }

    /**
     * Delivers the request once the service has asked for it. An interceptor may hold the call
     * back, for example to authenticate it.
     */
    private void deliver() {
        MessageLite pending = request;
        if (requested && !finished && pending != null) {
            request = null;
            serve(() -> {
                service.onMessage(pending);
                service.onHalfClose();
            });
        }
    }

    private void serve(Runnable step) {
        try {
            runInContext(step);
        } catch (StatusRuntimeException rejected) {
            close(rejected.getStatus(), new Metadata(), null);
        } catch (RuntimeException | OutOfMemoryError fault) {
            close(logFailure(fault), new Metadata(), null);
        }
    }

    private static Status logFailure(Throwable fault) {
        System.getLogger(FastPathCall.class.getName())
                .log(
                        System.Logger.Level.ERROR,
                        "a gRPC call failed with an unexpected exception",
                        fault);
        return Status.UNKNOWN;
    }

    private void close(Status status, Metadata trailers, @Nullable Object response) {
        boolean open = markFinished();
        if (response instanceof StreamedMessage streamed) {
            if (open && status.isOk()) {
                connection.writeResponse(stream, streamed);
                return;
            }
            streamed.close();
        }
        if (!open) {
            return;
        }
        if (response == null || !status.isOk()) {
            connection.writeError(stream, status, trailers);
            return;
        }
        try {
            connection.writeResponse(stream, (MessageLite) response);
        } catch (OutOfMemoryError fault) {
            connection.writeError(stream, logFailure(fault), new Metadata());
        }
    }

    /** Marks the call as finished. Returns false if it already was. */
    private boolean markFinished() {
        if (finished) {
            return false;
        }
        finished = true;
        releaseAdmission.run();
        return true;
    }

    /** Called when either side has closed the call's stream. */
    void onStreamClosed() {
        boolean cancelled = markFinished();
        ended.complete(null);
        if (cancelled) {
            service.onCancel();
        } else {
            service.onComplete();
        }
    }

    @Override
    public EventExecutor eventLoop() {
        return connection.handlerContext.executor();
    }

    @Override
    public Executor blockingExecutor() {
        return connection.blockingExecutor;
    }

    @Override
    public InetAddress clientAddress() {
        return connection.address;
    }

    @Override
    public @Nullable SSLSession sslSession() {
        return connection.sslSession;
    }

    @Override
    public boolean hasEnded() {
        return ended.isDone();
    }

    @Override
    public void reset() {
        connection.reset(stream);
    }

    @Override
    public void closeConnection() {
        closeSocket(connection.handlerContext.channel());
    }

    @Override
    public void whenEnded(Runnable action) {
        CompletableFuture<?> _ = ended.thenRun(action);
    }

    /**
     * Buffers the response and writes all of it on {@code close}. No service sends headers of its
     * own, and only an error has trailers. The response is a protobuf message or a {@link
     * StreamedMessage}.
     */
    private final class BufferedServerCall extends ServerCall<MessageLite, Object> {
        private @Nullable Object message;

        @Override
        public void request(int messages) {
            requested = true;
            if (started) { // deferred until the requester has its listener in place
                eventLoop().execute(FastPathCall.this::deliver);
            }
        }

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(Object response) {
            message = response;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            Object response = message;
            message = null; // It may be large, and the client may read its copy slowly.
            if (eventLoop().inEventLoop()) {
                FastPathCall.this.close(status, trailers, response);
            } else {
                eventLoop().execute(() -> FastPathCall.this.close(status, trailers, response));
            }
        }

        @Override
        public boolean isCancelled() {
            return hasEnded();
        }

        @Override
        public MethodDescriptor<MessageLite, Object> getMethodDescriptor() {
            return method.getMethodDescriptor();
        }
    }
}
