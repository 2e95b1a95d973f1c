package io.jangada.transport.internal.rpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Writes the partial responses of one call as fast as its client reads, and then the response. An
 * empty chunk ends a partial response, and is a heartbeat if it stands alone. The port's event loop
 * creates it and calls all methods but {@link #send} and {@link #cancel}.
 */
final class ResponseStream implements PartialResponses {
    /** The memory of a port for partial responses: one is written while the next is made. */
    static final int PORT_BYTES = 2 * ChunkedMessage.BYTES_MAX;

    private static final long TICK_MILLIS = 500;

    /** A client that reads nothing for 5 s loses its call, since it may hold up a sender. */
    private static final int STALLED_TICKS_MAX = 10;

    private record Part(Bytes message, Runnable release) {}

    private final ServerCall<Bytes, Bytes> call;
    private final ScheduledExecutorService loop;
    private final Thread loopThread = Thread.currentThread();
    private final Semaphore portBytes;

    /** Small messages use the call's own share, and so do not wait for other clients. */
    private final Semaphore ownBytes = new Semaphore(ClientCallServer.CALL_BYTES);

    private final Queue<Part> queued = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isFlushScheduled = new AtomicBoolean();
    private volatile boolean ended;

    // The event loop owns these.
    private final Queue<Bytes> chunks = new ArrayDeque<>();
    private @Nullable Part writing;
    private @Nullable Bytes response;
    private @Nullable Future<?> ticks;
    private int stalledTicks;
    private boolean hasSentHeaders;

    ResponseStream(
            ServerCall<Bytes, Bytes> call, ScheduledExecutorService loop, Semaphore portBytes) {
        this.call = call;
        this.loop = loop;
        this.portBytes = portBytes;
    }

    @Override
    public void keepAliveWhile(BooleanSupplier condition) {
        if (!ended) {
            ticks =
                    loop.scheduleWithFixedDelay(
                            () -> tick(condition), TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void tick(BooleanSupplier isAlive) {
        if (writing == null) {
            if (call.isReady() && isAlive.getAsBoolean()) {
                write(Bytes.EMPTY);
            }
        } else if (++stalledTicks > STALLED_TICKS_MAX) {
            close(Status.RESOURCE_EXHAUSTED.withDescription("the client has read nothing for 5 s"));
        }
    }

    @Override
    public void send(Bytes message) {
        int bytes = message.size();
        if (ownBytes.tryAcquire(bytes)) {
            queued.add(new Part(message, () -> ownBytes.release(bytes)));
        } else if (Thread.currentThread().equals(loopThread)) {
            // Only this thread frees memory. It sends a message that was ready before it asked.
            queued.add(new Part(message, () -> {}));
        } else if (awaitRoom(bytes)) {
            queued.add(new Part(message, () -> portBytes.release(bytes)));
        }
        if (ended) {
            dropQueued();
        } else if (!isFlushScheduled.getAndSet(true)) {
            loop.execute(this::flush);
        }
    }

    /** Returns false if the call ends first, at the latest at its deadline. */
    private boolean awaitRoom(int bytes) {
        try {
            while (!ended && !loop.isShutdown()) {
                if (portBytes.tryAcquire(bytes, TICK_MILLIS, TimeUnit.MILLISECONDS)) {
                    return true;
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            cancel(); // The response must not follow a dropped message.
        }
        return false;
    }

    /** Sends the response after the partial ones, and ends the call. */
    void finish(Bytes last) {
        response = last;
        flush();
    }

    void flush() {
        isFlushScheduled.set(false);
        while (!ended) {
            if (writing == null) {
                writing = queued.poll();
                if (writing == null) {
                    if (response != null) {
                        ChunkedMessage.split(response, this::write);
                        close(Status.OK);
                    }
                    return;
                }
                ChunkedMessage.split(writing.message(), chunks::add);
                chunks.add(Bytes.EMPTY);
            }
            if (!call.isReady()) {
                return;
            }
            stalledTicks = 0;
            write(chunks.remove());
            if (chunks.isEmpty()) {
                releaseWriting();
            }
        }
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
        ended = true;
        if (!loop.isShutdown()) {
            loop.execute(this::stop);
        }
    }

    private void stop() {
        ended = true;
        if (ticks != null) {
            ticks.cancel(false);
        }
        chunks.clear();
        response = null;
        releaseWriting();
        dropQueued();
    }

    private void releaseWriting() {
        if (writing != null) {
            writing.release().run();
            writing = null;
        }
    }

    private void dropQueued() {
        for (Part part = queued.poll(); part != null; part = queued.poll()) {
            part.release().run();
        }
    }
}
