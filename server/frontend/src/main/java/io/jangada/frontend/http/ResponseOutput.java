package io.jangada.frontend.http;

import io.netty.util.concurrent.Future;

/**
 * What an exchange has written and its client has not taken. Those bytes are charged to the call,
 * and the client has to make progress while there are any. Owned by the connection's event loop.
 */
final class ResponseOutput implements Transfer.Owner {
    /** How long a client may take nothing of a response, which may hold a revision of the store. */
    static final int IDLE_SECONDS_MAX = 60;

    /** The same for a stream of responses, whose client may work between two of them. */
    static final int STREAM_IDLE_SECONDS_MAX = 3600;

    /** A reader that takes this much in each step keeps its memory, however much that is. */
    static final int STEP_BYTES_MAX = 128 << 10;

    private final HttpExchange exchange;
    private final Transfer transfer;
    private long unsentBytes;
    private int unsentWrites;

    ResponseOutput(HttpExchange exchange) {
        this.exchange = exchange;
        this.transfer = new Transfer(exchange.connection.stalls, exchange, this);
        transfer.setLimits(IDLE_SECONDS_MAX, STEP_BYTES_MAX);
    }

    void allowPauses() {
        transfer.setLimits(STREAM_IDLE_SECONDS_MAX, STEP_BYTES_MAX);
    }

    /** Counts a write until it succeeds or fails. */
    void track(Future<?> written, long bytes) {
        unsentWrites++;
        unsentBytes += bytes;
        exchange.memory().setUnsentBytes(unsentBytes);
        transfer.start();
        Future<?> _ = written.addListener(_ -> end(bytes));
    }

    private void end(long bytes) {
        unsentBytes -= bytes;
        exchange.memory().setUnsentBytes(unsentBytes);
        if (--unsentWrites == 0) {
            transfer.complete();
        }
    }

    @Override
    public void onStalled() {
        exchange.reset();
    }

    /** Counts a part of a write that the socket has taken. */
    void advance(int bytes) {
        transfer.advance(bytes);
    }
}
