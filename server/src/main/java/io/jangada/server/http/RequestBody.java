package io.jangada.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

/**
 * Passes a request's body to its reader, with backpressure. While the reader is paused, the bytes
 * that still arrive wait here, and the client is allowed no more than its flow-control window or
 * one read of the socket. Owned by the connection's event loop.
 */
public final class RequestBody {
    /** The reader of a body. */
    public interface Listener {
        /**
         * Reads some of {@code data}, or pauses. It is called again for the rest, and must not keep
         * the buffer.
         */
        void onData(ByteBuf data);

        void onEnd();

        /** Called, over HTTP/2 only, when the client has sent nothing of the body for a while. */
        default void onStalled() {}
    }

    private record Skipping(Runnable then) implements Listener {
        @Override
        public void onData(ByteBuf data) {
            data.skipBytes(data.readableBytes());
        }

        @Override
        public void onEnd() {
            then.run();
        }
    }

    private static final Listener DISCARD = new Skipping(() -> {});

    private final HttpExchange exchange;
    private Listener listener = DISCARD;

    /** A copy on the heap: a slice of the socket's buffer would keep all of that buffer. */
    private @Nullable ByteBuf backlog;

    private boolean paused;
    private boolean delivering;
    private boolean complete;
    private boolean progressed = true;

    RequestBody(HttpExchange exchange) {
        this.exchange = exchange;
    }

    /** Sets the reader. A handler must do so before it returns. */
    public void read(Listener reader) {
        listener = reader;
    }

    /** Like {@link #read}, but ignores the bytes and runs {@code then} after the last. */
    public void skip(Runnable then) {
        listener = new Skipping(then);
    }

    public void pause() {
        paused = true;
    }

    /** Continues to deliver the body, possibly before this method returns. */
    public void resume() {
        paused = false;
        if (delivering) {
            return;
        }
        ByteBuf waiting = backlog;
        if (waiting != null) {
            int before = waiting.readableBytes();
            deliver(waiting);
            backlog = waiting.isReadable() ? waiting.discardSomeReadBytes() : null;
            exchange.onBacklogRead(before - waiting.readableBytes());
        }
        deliverEnd();
    }

    /** Ignores the rest of the body. */
    public void discard() {
        listener = DISCARD;
        resume();
    }

    /** Returns how many of the bytes have to wait. */
    int receive(ByteBuf data) {
        progressed |= data.isReadable();
        if (backlog == null) {
            deliver(data);
        }
        int waiting = data.readableBytes();
        if (waiting > 0) {
            backlog = (backlog == null ? Unpooled.buffer(waiting) : backlog).writeBytes(data);
        }
        return waiting;
    }

    void receiveEnd() {
        complete = true;
        deliverEnd();
    }

    /** Reports a stall if nothing has arrived since the last check. Returns false if complete. */
    boolean checkProgress() {
        if (!complete && !progressed) {
            listener.onStalled();
        }
        progressed = false;
        return !complete;
    }

    /** Returns whether the client has sent all of the request. */
    boolean isComplete() {
        return complete;
    }

    boolean hasBacklog() {
        return backlog != null;
    }

    private void deliver(ByteBuf data) {
        delivering = true;
        while (data.isReadable() && !paused) {
            try {
                listener.onData(data);
            } catch (RuntimeException | OutOfMemoryError fault) {
                discard();
                exchange.fail(fault);
            }
        }
        delivering = false;
    }

    private void deliverEnd() {
        if (complete && backlog == null && !paused) {
            Listener last = listener;
            listener = DISCARD;
            try {
                last.onEnd();
            } catch (RuntimeException | OutOfMemoryError fault) {
                exchange.fail(fault);
            }
        }
    }
}
