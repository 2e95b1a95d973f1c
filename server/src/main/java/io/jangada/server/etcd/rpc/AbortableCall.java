package io.jangada.server.etcd.rpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.streaming.StreamedMessage;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A call that an interceptor's timer can end while its service is still working on it. The client
 * gets a status, and the service sees a cancellation, so that it releases what the call holds.
 *
 * <p>The service may respond on any thread. Everything else happens on the call's event loop.
 */
final class AbortableCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private static final int ABORTED = -1;
    private static final long RETRY_MILLIS = 1;

    private final CallContext context = CallContext.current();

    /** How many threads are writing the response, or {@link #ABORTED}. */
    private final AtomicInteger writers = new AtomicInteger();

    private volatile boolean finished;
    private ServerCall.Listener<Q> service = new ServerCall.Listener<>() {};
    private volatile @Nullable Future<?> timer;

    AbortableCall(ServerCall<Q, A> call) {
        super(call);
    }

    /** Starts the service. {@code timer} is cancelled when the call ends, in whichever way. */
    ServerCall.Listener<Q> start(Metadata metadata, ServerCallHandler<Q, A> next, Future<?> timer) {
        this.timer = timer;
        try {
            service = next.startCall(this, metadata);
        } catch (RuntimeException failed) {
            finish();
            throw failed;
        }
        return new AbortAwareListener();
    }

    /** Ends the call with {@code status}, unless it has ended already. */
    void abort(Status status) {
        if (finished) {
            return;
        }
        if (!writers.compareAndSet(0, ABORTED)) {
            // Another thread is writing a response, and the event loop must not wait for it.
            Future<?> _ =
                    context.schedule(() -> abort(status), RETRY_MILLIS, TimeUnit.MILLISECONDS);
            return;
        }
        finish();
        try {
            service.onCancel();
        } finally {
            // Queued behind the responses that other threads have handed to the event loop.
            context.execute(() -> delegate().close(status, new Metadata()));
        }
    }

    /** Hands the service a request as if the client had sent it, unless the call has ended. */
    void inject(Q request) {
        if (!finished) {
            service.onMessage(request);
        }
    }

    private void finish() {
        finished = true;
        Future<?> pending = timer;
        if (pending != null) {
            pending.cancel(false);
        }
    }

    private boolean isAborted() {
        return writers.get() == ABORTED;
    }

    /** Runs {@code response} and returns true, unless the call was aborted. */
    private boolean write(Runnable response) {
        if (writers.updateAndGet(count -> count == ABORTED ? ABORTED : count + 1) == ABORTED) {
            return false;
        }
        try {
            response.run();
            return true;
        } finally {
            writers.decrementAndGet();
        }
    }

    @Override
    public void sendHeaders(Metadata headers) {
        write(() -> super.sendHeaders(headers));
    }

    @Override
    public void sendMessage(A message) {
        if (!write(() -> super.sendMessage(message)) && message instanceof StreamedMessage unsent) {
            unsent.close();
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        write(() -> {
            finish();
            super.close(status, trailers);
        });
    }

    @Override
    public boolean isReady() {
        return !isAborted() && super.isReady();
    }

    @Override
    public boolean isCancelled() {
        return isAborted() || super.isCancelled();
    }

    /**
     * Forwards events to the service. After an abort, the service receives only the cancellation.
     */
    private final class AbortAwareListener extends ForwardingServerCallListener<Q> {
        @Override
        protected ServerCall.Listener<Q> delegate() {
            return isAborted() ? new ServerCall.Listener<>() {} : service;
        }

        @Override
        public void onCancel() {
            finish();
            super.onCancel();
        }

        @Override
        public void onComplete() {
            finish();
            super.onComplete();
        }
    }
}
