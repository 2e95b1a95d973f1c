package io.jangada.transport.internal.socket;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerServiceDefinition;
import io.jangada.transport.Address;
import io.jangada.transport.PeerSockets;
import io.jangada.transport.PeerTls;
import io.jangada.transport.TransportSettings;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Sockets that implement gRPC's wire protocol themselves, without gRPC's runtime and its builders.
 * They apply the timeouts of {@link GrpcSockets}, and run all listeners on their event loops.
 */
public interface DirectPeerSockets extends PeerSockets {
    /** Returns a server that is not started yet. */
    Server newServer(TransportSettings settings, ServerServiceDefinition service);

    /**
     * Returns a channel that connects at its first call, and never reconnects.
     *
     * @param tls null for plaintext
     * @param responseBytesMax the size limit for a response, unless its call sets another
     */
    ManagedChannel newChannel(
            Address address,
            @Nullable PeerTls tls,
            Duration connectTimeout,
            int responseBytesMax,
            ScheduledExecutorService loop);

    @Override
    default ServerBuilder<?> newServerBuilder(TransportSettings settings) {
        throw new UnsupportedOperationException("these sockets have no builder; use newServer");
    }

    @Override
    default ManagedChannelBuilder<?> newChannelBuilder(
            Address address,
            String target,
            @Nullable PeerTls tls,
            Duration connectTimeout,
            ScheduledExecutorService loop) {
        throw new UnsupportedOperationException("these sockets have no builder; use newChannel");
    }
}
