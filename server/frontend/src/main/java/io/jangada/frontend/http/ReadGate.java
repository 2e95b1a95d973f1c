package io.jangada.frontend.http;

import io.netty.channel.Channel;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Pauses the reading of an HTTP/2 connection briefly after a request was shed. Owned by the
 * connection's event loop.
 *
 * <p>Most of the cost of shedding a request is the wake-up and the system calls. The requests that
 * arrive during a pause share them, which leaves the CPU to those that were admitted.
 */
final class ReadGate {
    static final long PAUSE_MILLIS = 50;

    /**
     * There is no pause if this much was read since the previous shedding, because more may be
     * waiting. A connection is therefore drained between two pauses.
     */
    static final int PAUSE_BYTES_MAX = 128 << 10;

    private final ConnectionMeter meter;
    private long receivedBytesAtShedding;
    private boolean shed;
    private boolean followsPause;

    ReadGate(ConnectionMeter meter) {
        this.meter = meter;
    }

    /** Notes that a request of the current read was shed. */
    void onRequestShed() {
        shed = true;
    }

    /** Returns whether the bytes of the current read may have waited for a pause to end. */
    boolean followsPause() {
        return followsPause;
    }

    /**
     * @param receivedBytes all that the client has sent so far
     */
    void afterRead(Channel channel, long receivedBytes) {
        followsPause = shed && receivedBytes - receivedBytesAtShedding < PAUSE_BYTES_MAX;
        if (followsPause) {
            pause(channel);
        }
        if (shed) {
            shed = false;
            receivedBytesAtShedding = receivedBytes;
        }
    }

    private void pause(Channel channel) {
        channel.config().setAutoRead(false);
        Runnable resume = () -> resume(channel);
        Future<?> _ = channel.eventLoop().schedule(resume, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void resume(Channel channel) {
        if (channel.isActive() && !meter.isClientLagging()) {
            channel.config().setAutoRead(true);
        }
    }
}
