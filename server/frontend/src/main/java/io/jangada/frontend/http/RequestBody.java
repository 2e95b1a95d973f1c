package io.jangada.frontend.http;

import io.grpc.Status;
import io.jangada.frontend.admission.RequestErrors;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

/**
 * Passes a request's body to its reader, with backpressure. What the reader does not take waits
 * here, and the client is allowed no more than its flow-control window or one read of the socket.
 * While nothing waits, the client has to make progress. Owned by the connection's event loop.
 */
public final class RequestBody implements Transfer.Owner {
    /** The reader of a body. */
    public interface Listener {
        /**
         * Reads some of {@code data}, and is called again for the rest. It must not keep the
         * buffer.
         *
         * @return false if the rest has to wait until {@link #resume}
         */
        boolean onData(ByteBuf data);

        /** Called at the end of a body, which is the last, and of each message of a WebSocket. */
        void onEnd(boolean last);

        /** The client has stalled, or its backlog has no room. The reader has to respond. */
        void onFailed(Status failure);

        /** Returns whether the client owes nothing now, as between the requests of a stream. */
        default boolean mayBeSilent() {
            return false;
        }
    }

    private record Skipping(Runnable then) implements Listener {
        @Override
        public boolean onData(ByteBuf data) {
            data.skipBytes(data.readableBytes());
            return true;
        }

        @Override
        public void onEnd(boolean last) {
            then.run();
        }

        @Override
        public void onFailed(Status failure) {
            then.run();
        }
    }

    private static final Listener DISCARD = new Skipping(() -> {});

    private final HttpExchange exchange;
    private final Transfer transfer;
    private Listener listener = DISCARD;

    /** A copy on the heap: a slice of the socket's buffer would keep all of that buffer. */
    private @Nullable ByteBuf backlog;

    private boolean delivering;
    private boolean complete;

    RequestBody(HttpExchange exchange) {
        this.exchange = exchange;
        this.transfer = new Transfer(exchange.connection.stalls, exchange, this);
        transfer.markUpload();
    }

    /** Sets the reader. A handler must do so before it returns. */
    public void read(Listener reader) {
        listener = reader;
        resume();
    }

    /** Like {@link #read}, but ignores the bytes and runs {@code then} after the last. */
    public void skip(Runnable then) {
        read(new Skipping(then));
    }

    /** Ignores the rest of the body. */
    void discard() {
        read(DISCARD);
    }

    /** Lets the client send the rest of the body at once: the reader has reserved its length. */
    public void expect(int bytes) {
        exchange.widenWindow(bytes);
    }

    /** Offers the reader what waits, and asks it again whether the client may be silent. */
    public void resume() {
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
        if (complete && backlog == null) {
            Listener last = listener;
            listener = DISCARD;
            exchange.runGuarded(() -> last.onEnd(true));
        }
        updateTransfer();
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
            fail(RequestErrors.NO_MEMORY);
            return 0;
        }
        updateTransfer();
        return waiting;
    }

    private void deliver(ByteBuf data) {
        delivering = true;
        for (boolean reads = true; reads && data.isReadable(); ) {
            try {
                reads = listener.onData(data);
            } catch (RuntimeException | OutOfMemoryError fault) {
                discard();
                exchange.fail(fault);
            }
        }
        delivering = false;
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
        resume();
    }

    void updateTransfer() {
        if (complete || backlog != null || listener.mayBeSilent() || !exchange.canReceive()) {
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
            fail(RequestErrors.STALLED);
        }
    }

    private void fail(Status failure) {
        Listener last = listener;
        discard();
        exchange.runGuarded(() -> last.onFailed(failure));
    }

    /** Returns whether the client has sent all of the request. */
    boolean isComplete() {
        return complete;
    }

    boolean hasBacklog() {
        return backlog != null;
    }
}
