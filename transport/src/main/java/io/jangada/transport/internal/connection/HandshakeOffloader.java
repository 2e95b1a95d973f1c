package io.jangada.transport.internal.connection;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * Moves inbound calls from their socket's event loop to the handshake loop, because verifying a
 * hello may wait for the disk. Only the messages of an open stream stay on the socket's loop. A
 * stream requests one message at a time, which keeps them in order.
 */
final class HandshakeOffloader implements ServerInterceptor {
    private final Executor handshakeLoop;

    /** A caller that resets its calls could otherwise queue any number behind a slow disk. */
    private final Semaphore waitingCalls;

    /** {@code handshakeLoop} must run its tasks in order. */
    HandshakeOffloader(Executor handshakeLoop, int waitingCallsMax) {
        this.handshakeLoop = handshakeLoop;
        this.waitingCalls = new Semaphore(waitingCallsMax);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (!waitingCalls.tryAcquire()) {
            call.close(
                    Status.UNAVAILABLE.withDescription(
                            "too many calls wait for their handshake; try again"),
                    new Metadata());
            return new ServerCall.Listener<>() {};
        }
        OffloadedListener<Q> listener = new OffloadedListener<>(call);
        execute(
                call,
                () -> {
                    waitingCalls.release();
                    listener.started = next.startCall(call, headers);
                });
        return listener;
    }

    /** Runs a step of {@code call} on the handshake loop. Like gRPC, ends the call if it throws. */
    void execute(ServerCall<?, ?> call, Runnable step) {
        handshakeLoop.execute(() -> {
            try {
                step.run();
            } catch (RuntimeException | Error failure) {
                if (failure instanceof RejectedExecutionException && call.isCancelled()) {
                    return; // The transport has closed, and the call's event loop has ended.
                }
                try {
                    call.close(Status.UNKNOWN.withCause(failure), new Metadata());
                } catch (IllegalStateException alreadyClosed) {
                    failure.addSuppressed(alreadyClosed);
                }
                throw failure;
            }
        });
    }

    private final class OffloadedListener<Q> extends ServerCall.Listener<Q> {
        private final ServerCall<Q, ?> call;
        private final boolean streaming;
        private volatile ServerCall.@Nullable Listener<Q> started;

        OffloadedListener(ServerCall<Q, ?> call) {
            this.call = call;
            this.streaming = call.getMethodDescriptor().getType() != MethodType.UNARY;
        }

        @Override
        public void onMessage(Q message) {
            ServerCall.Listener<Q> listener = started;
            if (streaming && listener != null) {
                listener.onMessage(message);
            } else {
                forward(later -> later.onMessage(message));
            }
        }

        @Override
        public void onHalfClose() {
            forward(ServerCall.Listener::onHalfClose);
        }

        @Override
        public void onCancel() {
            forward(ServerCall.Listener::onCancel);
        }

        @Override
        public void onComplete() {
            forward(ServerCall.Listener::onComplete);
        }

        private void forward(Consumer<ServerCall.Listener<Q>> event) {
            execute(
                    call,
                    () -> {
                        ServerCall.Listener<Q> listener = started;
                        if (listener != null) {
                            event.accept(listener);
                        }
                    });
        }
    }
}
