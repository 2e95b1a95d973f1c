package io.jangada.transport.internal.mux;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.jangada.transport.Address;
import io.jangada.transport.PeerTls;
import io.jangada.transport.TransportSettings;
import io.jangada.transport.internal.codec.ConnectionType;
import io.jangada.transport.internal.socket.TransportSockets;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;

/** One group's view of its host's {@link SharedSockets}, whose addresses and TLS settings apply. */
record GroupSockets(
        long group, OutboundLinks outbound, InboundLinks inbound, EventExecutor handshakeLoop)
        implements TransportSockets {
    @Override
    public ScheduledExecutorService raftLoop() {
        return outbound.context.loop;
    }

    @Override
    public ScheduledExecutorService nextEventLoop() {
        return handshakeLoop;
    }

    @Override
    public ScheduledExecutorService snapshotLoop() {
        return raftLoop();
    }

    @Override
    public boolean isInEventLoop(ScheduledExecutorService loop) {
        return ((EventExecutor) loop).inEventLoop();
    }

    @Override
    public String logPrefix() {
        return "group " + group + ": ";
    }

    @Override
    public boolean isShared() {
        return true;
    }

    @Override
    public boolean detectsSilentPeers() {
        return true;
    }

    @Override
    public Server newServer(TransportSettings settings, ServerServiceDefinition service) {
        return new VirtualServer(inbound, group, service);
    }

    @Override
    public ManagedChannel newPeerChannel(
            TransportSettings settings, Address address, ScheduledExecutorService loop) {
        return new VirtualChannel(outbound, address, group, ConnectionType.CONTROL);
    }

    @Override
    public ManagedChannel newSeedChannel(
            Address address, @Nullable PeerTls tls, Duration connectTimeout) {
        return new VirtualChannel(outbound, address, group, ConnectionType.CONTROL);
    }

    /** The loops belong to the host. */
    @Override
    public boolean shutdown(Duration timeout) {
        return true;
    }
}
