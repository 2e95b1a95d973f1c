package io.jangada.transport.peer;

import io.jangada.raft.Bytes;
import io.jangada.transport.stream.Headers;
import io.jangada.transport.stream.InboundStream;
import io.jangada.transport.stream.Status;
import io.jangada.transport.stream.StreamHandler;
import io.jangada.transport.stream.StreamListener;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;

/**
 * Moves inbound streams from their socket's event loop to the handshake loop, because verifying a
 * hello may wait for the disk. Only the frames of an open stream stay on the socket's loop.
 */
final class HandshakeOffloader {
    private final Executor handshakeLoop;

    /** A caller that resets its calls could otherwise queue any number behind a slow disk. */
    private final Semaphore waitingCalls;

    /** {@code handshakeLoop} must run its tasks in order. */
    HandshakeOffloader(Executor handshakeLoop, int waitingCallsMax) {
        this.handshakeLoop = handshakeLoop;
        this.waitingCalls = new Semaphore(waitingCallsMax);
    }

    /** The listeners of {@code handler} must not block in {@code onMessage}. */
    StreamHandler offload(StreamHandler handler) {
        return (stream, headers) -> {
            OffloadedListener listener = new OffloadedListener(stream);
            return admit(stream, () -> listener.started = handler.onOpened(stream, headers))
                    ? listener
                    : StreamListener.NONE;
        };
    }

    /** Like {@link #execute}, but ends the stream and returns false if too many calls wait. */
    boolean admit(InboundStream stream, Runnable step) {
        if (!waitingCalls.tryAcquire()) {
            stream.close(
                    Status.UNAVAILABLE.withDescription(
                            "too many calls wait for their handshake; try again"));
            return false;
        }
        execute(
                stream,
                () -> {
                    waitingCalls.release();
                    step.run();
                });
        return true;
    }

    /** Runs a step of {@code stream} on the handshake loop, and ends the stream if it throws. */
    void execute(InboundStream stream, Runnable step) {
        handshakeLoop.execute(() -> {
            try {
                try {
                    step.run();
                } catch (RuntimeException | Error failure) {
                    stream.close(Status.UNKNOWN.withCause(failure));
                    throw failure;
                }
            } catch (RejectedExecutionException ignored) {
                // The transport has closed, and the stream's event loop has ended.
            }
        });
    }

    private final class OffloadedListener implements StreamListener {
        private final InboundStream stream;
        private volatile StreamListener started = NONE;

        OffloadedListener(InboundStream stream) {
            this.stream = stream;
        }

        @Override
        public boolean onMessage(Bytes message) {
            StreamListener listener = started;
            if (!listener.equals(NONE)) {
                return listener.onMessage(message);
            }
            // The handler has resumed the stream, but not returned yet.
            execute(
                    stream,
                    () -> {
                        if (started.onMessage(message)) {
                            stream.resume();
                        }
                    });
            return false;
        }

        @Override
        public void onHalfClosed() {
            execute(stream, () -> started.onHalfClosed());
        }

        @Override
        public void onClosed(Status status, Headers trailers) {
            execute(stream, () -> started.onClosed(status, trailers));
        }
    }
}
