package io.jangada.transport.internal.connection;

import io.jangada.raft.ServerId;

/**
 * The traffic statistics for one peer, counted since it became a peer of this transport.
 *
 * @param sentFrames the frames written to a connection
 * @param sentBytes the bytes of the batches that held them
 * @param droppedFrames the frames dropped because the connection was down or broke, the queue was
 *     full, or they were too large
 * @param receivedFrames the frames received, including refused ones
 * @param receivedBytes the bytes of the batches that held them
 * @param refusedFrames the received frames that the member's inbox rejected or that a provisional
 *     peer may not send
 * @param failures the connections that broke, were refused or could not be established
 * @param activeOut the open outbound control and append connections, 0 to 2
 * @param activeIn the open inbound control and append connections, 0 to 2
 * @param helloAt when the newest of those inbound connections was opened, from {@link
 *     System#nanoTime}
 */
public record Traffic(
        ServerId peer,
        long sentFrames,
        long sentBytes,
        long droppedFrames,
        long receivedFrames,
        long receivedBytes,
        long refusedFrames,
        long failures,
        int activeOut,
        int activeIn,
        long helloAt) {

    /** The control and append connections. The snapshot connection may be down. */
    private static final int REQUIRED_CONNECTIONS = 2;

    /**
     * Returns whether the peer is connected in both directions, and its inbound connections were
     * opened before {@code nanos}, a {@link System#nanoTime} reading.
     */
    public boolean isConnectedSince(long nanos) {
        return activeIn == REQUIRED_CONNECTIONS
                && activeOut == REQUIRED_CONNECTIONS
                && helloAt - nanos < 0;
    }
}
