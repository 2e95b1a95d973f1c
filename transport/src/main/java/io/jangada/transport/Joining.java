package io.jangada.transport;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.raft.Members;
import io.jangada.transport.internal.codec.PeerMessages;
import io.jangada.transport.internal.codec.PeerProtocol;
import io.jangada.transport.internal.handshake.RateLimitedLog;
import io.jangada.transport.internal.socket.GrpcSockets;
import io.jangada.transport.internal.socket.GrpcVersions;
import io.jangada.transport.internal.socket.HostResolver;
import io.jangada.transport.internal.socket.ShadedPeerSockets;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The information needed to join a cluster. A server that was added, but does not know its id yet,
 * fetches it from an existing member.
 *
 * @param initialCluster the cluster's initial membership as text; see {@link TransportSettings}
 * @param members the latest configuration that the responding member knows to be committed
 * @param addresses the peer URLs of those members
 */
public record Joining(long clusterId, String initialCluster, Members members, Addresses addresses) {
    /** Netty's default. The timeout of the call usually ends an attempt earlier. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);

    static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /**
     * Fetches the information from the member at {@code address}, blocking until it responds.
     *
     * @param tls the TLS configuration; required if the address uses TLS
     * @throws IOException if the member is unreachable, declines, does not respond within {@code
     *     timeout}, or sends a malformed response
     * @throws IllegalStateException if the application's gRPC libraries are too old or do not fit
     *     together
     */
    public static Joining fetch(Address address, @Nullable PeerTls tls, Duration timeout)
            throws IOException {
        return fetch(address, tls, timeout, ShadedPeerSockets::new);
    }

    /**
     * Like {@link #fetch(Address, PeerTls, Duration)}, on other sockets than those of
     * grpc-netty-shaded.
     *
     * @param newSockets called once; the result is shut down before this method returns
     */
    public static Joining fetch(
            Address address,
            @Nullable PeerTls tls,
            Duration timeout,
            Supplier<PeerSockets> newSockets)
            throws IOException {
        try {
            PeerSockets sockets = newSockets.get();
            try {
                return call(address, tls, timeout, sockets);
            } finally {
                sockets.shutdown(CLOSE_TIMEOUT);
            }
        } catch (LinkageError failure) {
            throw GrpcVersions.incompatible(failure);
        }
    }

    private static Joining call(
            Address address, @Nullable PeerTls tls, Duration timeout, PeerSockets sockets)
            throws IOException {
        ManagedChannel channel =
                GrpcSockets.channelBuilder(
                                address, tls, CONNECT_TIMEOUT, sockets, sockets.nextEventLoop())
                        .build();
        try {
            return PeerMessages.decodeMembersReply(
                    ClientCalls.blockingUnaryCall(
                            channel,
                            PeerProtocol.MEMBERS,
                            CallOptions.DEFAULT.withDeadlineAfter(
                                    timeout.toMillis(), TimeUnit.MILLISECONDS),
                            Bytes.EMPTY));
        } catch (StatusRuntimeException failed) {
            String reason =
                    HostResolver.isUnknownHost(failed.getStatus())
                            ? "UNAVAILABLE: " + HostResolver.describeUnknownHost(address)
                            : String.valueOf(failed.getMessage());
            throw new IOException(RateLimitedLog.sanitize(reason), failed);
        } catch (Malformed malformed) {
            throw new IOException(
                    "the member's response is malformed: " + malformed.what(), malformed);
        } finally {
            close(channel);
        }
    }

    /** Waits, because Netty logs an error for a channel whose event loop ends before it. */
    static void close(ManagedChannel channel) {
        try {
            channel.shutdownNow().awaitTermination(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * @deprecated Use {@link #fetch(Address, PeerTls, Duration)}.
     */
    @Deprecated
    public static Joining ask(Address address, @Nullable PeerTls tls, Duration timeout)
            throws IOException {
        return fetch(address, tls, timeout);
    }
}
