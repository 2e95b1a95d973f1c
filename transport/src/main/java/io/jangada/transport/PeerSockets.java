package io.jangada.transport;

import io.grpc.ManagedChannelBuilder;
import io.grpc.ServerBuilder;
import io.jangada.transport.internal.codec.ConnectionType;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The event loops and sockets on which one {@link GrpcTransport} runs. The default uses
 * grpc-netty-shaded, which cannot clash with an application's Netty. An application that controls
 * its class path can implement this interface on grpc-netty, and so load only one Netty.
 *
 * <p>An implementation sets only what gRPC's general builders cannot express. The transport adds
 * the timeouts, message limits and executors. All methods may be called on any thread.
 */
public interface PeerSockets {
    /** The prefix of the event loops' thread names. They must be daemon threads. */
    String THREAD_NAME = "jangada-peer";

    /**
     * The number of event loops: one for the control and append connections, one for snapshots, and
     * one for handshakes, which may wait for the disk.
     */
    int EVENT_LOOP_COUNT = ConnectionType.values().length;

    /** The most concurrent calls on an inbound connection. */
    int CALLS_PER_CONNECTION_MAX = ConnectionType.values().length;

    /** The HTTP/2 flow control window in both directions. It is fixed, not tuned with pings. */
    int WINDOW_BYTES = 4 << 20;

    /**
     * How long a TLS session may be resumed. Resumption skips certificate validation, so a revoked
     * certificate keeps working for this long.
     */
    long TLS_SESSION_SECONDS = 1;

    /** Returns the event loops in turn. Each runs its tasks on one thread. */
    ScheduledExecutorService nextEventLoop();

    /** Whether the calling thread is that of {@code loop}, a result of {@link #nextEventLoop}. */
    boolean isInEventLoop(ScheduledExecutorService loop);

    /**
     * Returns a builder for a server that runs on the event loops.
     *
     * @param settings gives the listen addresses, their TLS configuration, and the limit of
     *     connections that all addresses share
     */
    ServerBuilder<?> newServerBuilder(TransportSettings settings);

    /**
     * Returns a builder for a channel to a peer.
     *
     * @param address the peer's address
     * @param target the channel's target if the address is a TCP address; the transport adds the
     *     name resolver for it
     * @param tls the TLS configuration; null for plaintext
     * @param connectTimeout the time after which the socket gives up connecting
     * @param loop the result of {@link #nextEventLoop} on which the channel does all its work
     */
    ManagedChannelBuilder<?> newChannelBuilder(
            Address address,
            String target,
            @Nullable PeerTls tls,
            Duration connectTimeout,
            ScheduledExecutorService loop);

    /** Stops the event loops, and returns whether they ended within {@code timeout}. */
    boolean shutdown(Duration timeout);
}
