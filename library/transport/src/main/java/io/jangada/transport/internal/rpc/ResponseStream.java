package io.jangada.transport.internal.rpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Writes the partial responses of one call as fast as its client reads, and then the response. An
 * empty chunk ends a partial response, and is a heartbeat if it stands alone. The port's event loop
 * creates it and calls all methods but {@link #send} and {@link #cancel}.
 */
final class ResponseStream implements PartialResponses {
    private static final System.Logger LOG = System.getLogger(ResponseStream.class.getName());
    private static final long HEARTBEAT_MILLIS = 500;

    private final ServerCall<Bytes, Bytes> call;
    private final ScheduledExecutorService loop;
    private final ResponseQueue queue;
    private final AtomicBoolean isFlushScheduled = new AtomicBoolean();
    private volatile boolean ended;

    /** Set when a message could not be kept. The call ends after the earlier ones. */
    private volatile @Nullable IOException overflow;

    // The event loop owns these.
    private @Nullable Bytes response;
    private @Nullable Future<?> heartbeats;
    private boolean hasSentHeaders;

    ResponseStream(
            ServerCall<Bytes, Bytes> call, ScheduledExecutorService loop, ResponseSpace space) {
        this.call = call;
        this.loop = loop;
        this.queue = new ResponseQueue(space);
    }

    @Override
    public void keepAliveWhile(BooleanSupplier condition) {
        Runnable heartbeat =
                () -> {
                    if (queue.isEmpty() && call.isReady() && condition.getAsBoolean()) {
                        write(Bytes.EMPTY);
                    }
                };
        if (!ended) {
            heartbeats =
                    loop.scheduleWithFixedDelay(
                            heartbeat, HEARTBEAT_MILLIS, HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void send(Bytes message) {
        if (ended || overflow != null) {
            return;
        }
        try {
            queue.add(message);
        } catch (IOException failure) {
            overflow = failure;
        }
        if (!ended && !isFlushScheduled.getAndSet(true)) {
            loop.execute(this::flush);
        }
    }

    /** Sends the response after the partial ones, and ends the call. */
    void finish(Bytes last) {
        response = last;
        flush();
    }

    void flush() {
        isFlushScheduled.set(false);
        IOException failure = overflow;
        try {
            while (!ended && call.isReady()) {
                Bytes chunk = queue.poll();
                if (chunk == null) {
                    break;
                }
                write(chunk);
            }
        } catch (IOException unreadable) {
            fail(unreadable);
        }
        if (ended || !queue.isEmpty()) {
            return;
        }
        if (failure != null) {
            fail(failure);
        } else if (response != null) {
            ChunkedMessage.split(response, this::write);
            close(Status.OK);
        }
    }

    private void fail(IOException cause) {
        String message = "cannot keep the results that a client has not read yet";
        LOG.log(Level.WARNING, "{0}, so its call ends: {1}", message, cause.toString());
        close(Status.RESOURCE_EXHAUSTED.withDescription("the member " + message));
    }

    private void write(Bytes chunk) {
        if (!hasSentHeaders) {
            hasSentHeaders = true;
            call.sendHeaders(new Metadata());
        }
        call.sendMessage(chunk);
    }

    void close(Status status) {
        if (!ended) {
            stop();
            call.close(status, new Metadata());
        }
    }

    /** Drops what is unsent. Any thread may call this. */
    void cancel() {
        if (!ended) {
            ended = true;
            if (loop.isShutdown()) {
                queue.close();
            } else {
                loop.execute(this::stop);
            }
        }
    }

    private void stop() {
        ended = true;
        if (heartbeats != null) {
            heartbeats.cancel(false);
        }
        response = null;
        queue.close();
    }
}
