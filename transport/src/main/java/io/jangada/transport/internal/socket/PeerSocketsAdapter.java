package io.jangada.transport.internal.socket;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.jangada.transport.Address;
import io.jangada.transport.PeerSockets;
import io.jangada.transport.PeerTls;
import io.jangada.transport.TransportSettings;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;

/** Runs a transport on an application's own {@link PeerSockets}. */
public record PeerSocketsAdapter(PeerSockets sockets, ScheduledExecutorService raftLoop)
        implements TransportSockets {
    public static TransportSockets adapt(PeerSockets sockets) {
        return sockets instanceof TransportSockets own
                ? own
                : new PeerSocketsAdapter(sockets, sockets.nextEventLoop());
    }

    @Override
    public ScheduledExecutorService nextEventLoop() {
        return sockets.nextEventLoop();
    }

    @Override
    public boolean isInEventLoop(ScheduledExecutorService loop) {
        return sockets.isInEventLoop(loop);
    }

    @Override
    public Server newServer(TransportSettings settings, ServerServiceDefinition service) {
        return GrpcSockets.serverBuilder(settings, sockets).addService(service).build();
    }

    @Override
    public ManagedChannel newPeerChannel(
            TransportSettings settings, Address address, ScheduledExecutorService loop) {
        return GrpcSockets.peerChannelBuilder(settings, address, sockets, loop).build();
    }

    @Override
    public ManagedChannel newSeedChannel(
            Address address, @Nullable PeerTls tls, Duration connectTimeout) {
        return GrpcSockets.newSeedChannel(address, tls, connectTimeout, sockets);
    }

    @Override
    public boolean shutdown(Duration timeout) {
        return sockets.shutdown(timeout);
    }
}
