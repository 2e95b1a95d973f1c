package io.jangada.frontend.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

/**
 * Passes a request's body to its reader, with backpressure. While the reader is paused, the bytes
 * that still arrive wait here, and the client is allowed no more than its flow-control window or
 * one read of the socket. While it is not paused, the client has to make progress. Owned by the
 * connection's event loop.
 */
public final class RequestBody implements RequestSource, Transfer.Owner {
    /** The reader of a body. */
    public interface Listener {
        /**
         * Reads some of {@code data}, or pauses. It is called again for the rest, and must not keep
         * the buffer.
         */
        void onData(ByteBuf data);

        void onEnd();

        /** Called at the end of each message of a WebSocket. */
        default void onMessageEnd() {}

        /** The rest of the body is discarded, and the reader has to respond with an error. */
        void onFailed(Failure failure);
    }

    /** Why a body is not read to its end. */
    public enum Failure {
        /** The client has stopped sending; see {@link Transfer}. */
        STALLED,

        /** The member has no room for what has arrived during a pause. */
        QUEUE_FULL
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

        @Override
        public void onFailed(Failure failure) {
            then.run();
        }
    }

    private static final Listener DISCARD = new Skipping(() -> {});

    private final HttpExchange exchange;
    private final Transfer transfer;
    private Listener listener = DISCARD;

    /** A copy on the heap: a slice of the socket's buffer would keep all of that buffer. */
    private @Nullable ByteBuf backlog;

    private boolean paused;
    private boolean delivering;
    private boolean complete;
    private boolean idle;

    RequestBody(HttpExchange exchange) {
        this.exchange = exchange;
        this.transfer = exchange.newTransfer(this);
        transfer.markUpload();
    }

    @Override
    public void read(Listener reader) {
        listener = reader;
    }

    /** Like {@link #read}, but ignores the bytes and runs {@code then} after the last. */
    public void skip(Runnable then) {
        listener = new Skipping(then);
    }

    @Override
    public void pause() {
        paused = true;
        updateTransfer();
    }

    @Override
    public void setIdle(boolean mayBeSilent) {
        idle = mayBeSilent;
        updateTransfer();
    }

    /** Lets the client send the rest of the body at once: the reader has reserved its length. */
    public void expect(int bytes) {
        exchange.widenWindow(bytes);
    }

    @Override
    public void resume() {
        paused = false;
        updateTransfer();
        if (delivering) {
            return;
        }
        ByteBuf waiting = backlog;
        if (waiting != null) {
            int before = waiting.readableBytes();
            deliver(waiting);
            backlog = waiting.isReadable() ? waiting.discardSomeReadBytes() : null;
            if (backlog == null) {
                boolean _ = exchange.memory().tryReserveBacklog(0);
            }
            exchange.onBacklogRead(before - waiting.readableBytes());
        }
        deliverEnd();
    }

    /** Ignores the rest of the body. */
    public void discard() {
        listener = DISCARD;
        idle = false;
        resume();
    }

    /** Returns how many of the bytes have to wait. */
    int receive(ByteBuf data) {
        transfer.advance(data.readableBytes());
        exchange.connection.stalls.advanceUploads(data.readableBytes());
        if (backlog == null) {
            deliver(data);
        }
        int waiting = data.readableBytes();
        if (waiting > 0 && !tryKeep(data)) {
            fail(Failure.QUEUE_FULL);
            return 0;
        }
        return waiting;
    }

    private boolean tryKeep(ByteBuf data) {
        ByteBuf kept = backlog == null ? Unpooled.buffer(0) : backlog;
        if (kept.writableBytes() < data.readableBytes()) {
            int needed = kept.discardReadBytes().readableBytes() + data.readableBytes();
            // Some room to spare, so that a body that arrives byte by byte is not copied for each.
            int capacity = Math.max(needed, kept.readableBytes() / 4 * 5);
            if (!exchange.memory().tryReserveBacklog(capacity)) {
                return false;
            }
            kept.capacity(capacity);
        }
        backlog = kept.writeBytes(data);
        return true;
    }

    void receiveEnd() {
        complete = true;
        updateTransfer();
        deliverEnd();
    }

    void updateTransfer() {
        if (complete || paused || idle || !exchange.canReceive()) {
            transfer.stop();
        } else {
            transfer.start();
        }
    }

    @Override
    public void onStalled() {
        if (listener.equals(DISCARD)) {
            exchange.sendReset();
        } else {
            fail(Failure.STALLED);
        }
    }

    private void fail(Failure failure) {
        Listener last = listener;
        discard();
        try {
            last.onFailed(failure);
        } catch (RuntimeException | OutOfMemoryError fault) {
            exchange.fail(fault);
        }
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
