package io.jangada.server.direct;

import com.google.protobuf.MessageLite;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.server.etcd.Call;
import io.netty.util.concurrent.EventExecutor;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import javax.net.ssl.SSLSession;

/**
 * One call whose request is here in full. Of its event loop; but a scan may answer it, and asks the
 * one future whether anybody still waits.
 */
final class DirectCall extends Call {
    private static final ServerCall.Listener<MessageLite> NOBODY = new ServerCall.Listener<>() {};

    private final Connection connection;
    private final int stream;
    private final ServerMethodDefinition<MessageLite, MessageLite> method;
    private final Runnable leave;
    private final CompletableFuture<@Nullable Void> over = new CompletableFuture<>();

    private ServerCall.Listener<MessageLite> service = NOBODY;
    private @Nullable MessageLite request;
    private boolean begun;
    private boolean asked;

    /** Whether nothing is written any more: it has its answer, or nobody waits for one. */
    private boolean settled;

    /**
     * @param leave is run once, when it is answered or given up
     */
    DirectCall(
            Connection connection,
            int stream,
            ServerMethodDefinition<MessageLite, MessageLite> method,
            Runnable leave) {
        this.connection = connection;
        this.stream = stream;
        this.method = method;
        this.leave = leave;
    }

    void begin(Metadata metadata, MessageLite request) {
        this.request = request;
        serve(() -> service = method.getServerCallHandler().startCall(new Answer(), metadata));
        begun = true;
        deliver();
    }

    /** Not before it is asked for: a call may have to wait until it is known who makes it. */
    private void deliver() {
        MessageLite only = request;
        if (asked && !settled && only != null) {
            request = null;
            serve(() -> {
                service.onMessage(only);
                service.onHalfClose();
            });
        }
    }

    private void serve(Runnable step) {
        try {
            within(step);
        } catch (StatusRuntimeException refused) {
            close(refused.getStatus(), null);
        } catch (RuntimeException | OutOfMemoryError fault) {
            close(failed(fault), null);
        }
    }

    private static Status failed(Throwable fault) {
        System.getLogger(DirectCall.class.getName())
                .log(System.Logger.Level.ERROR, "a call failed", fault);
        return Status.UNKNOWN;
    }

    private void close(Status status, @Nullable MessageLite answer) {
        if (!settle()) {
            return;
        }
        if (answer == null || !status.isOk()) {
            connection.refuse(stream, status);
            return;
        }
        try {
            connection.answer(stream, answer);
        } catch (OutOfMemoryError fault) {
            connection.refuse(stream, failed(fault));
        }
    }

    /** False if that was done before. */
    private boolean settle() {
        if (settled) {
            return false;
        }
        settled = true;
        leave.run();
        return true;
    }

    /** Its stream is closed, by whichever side. */
    void end() {
        boolean givenUp = settle();
        over.complete(null);
        if (givenUp) {
            service.onCancel();
        } else {
            service.onComplete();
        }
    }

    @Override
    public EventExecutor eventLoop() {
        return connection.place.executor();
    }

    @Override
    public Executor scans() {
        return connection.scans;
    }

    @Override
    public InetAddress address() {
        return connection.address;
    }

    @Override
    public @Nullable SSLSession sslSession() {
        return connection.sslSession;
    }

    @Override
    public boolean isOver() {
        return over.isDone();
    }

    @Override
    public void whenOver(Runnable then) {
        CompletableFuture<?> _ = over.thenRun(then);
    }

    /** Leaves as a whole, when it is closed. No service here has headers or trailers of its own. */
    private final class Answer extends ServerCall<MessageLite, MessageLite> {
        private @Nullable MessageLite message;

        @Override
        public void request(int messages) {
            asked = true;
            if (begun) { // later, when whoever asks can listen
                eventLoop().execute(DirectCall.this::deliver);
            }
        }

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(MessageLite only) {
            message = only;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            MessageLite answer = message;
            message = null; // It may be large, and a client slow to take its copy.
            if (eventLoop().inEventLoop()) {
                DirectCall.this.close(status, answer);
            } else {
                eventLoop().execute(() -> DirectCall.this.close(status, answer));
            }
        }

        @Override
        public boolean isCancelled() {
            return isOver();
        }

        @Override
        public MethodDescriptor<MessageLite, MessageLite> getMethodDescriptor() {
            return method.getMethodDescriptor();
        }
    }
}
