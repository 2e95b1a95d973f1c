package io.jangada.transport.internal.socket;

import io.jangada.transport.Address;
import io.jangada.transport.PeerSockets;
import io.jangada.transport.PeerTls;
import io.jangada.transport.TransportSettings;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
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
    public SocketHandle listen(TransportSettings settings, Map<String, StreamHandler> handlers)
            throws IOException {
        return GrpcServer.start(GrpcSockets.serverBuilder(settings, sockets), handlers);
    }

    @Override
    public PeerConnection connect(
            TransportSettings settings, Address address, ScheduledExecutorService loop) {
        return GrpcSockets.connect(settings, address, sockets, loop);
    }

    @Override
    public PeerConnection connectToSeed(
            Address address, @Nullable PeerTls tls, Duration connectTimeout) {
        return GrpcSockets.connectToSeed(address, tls, connectTimeout, sockets);
    }

    @Override
    public boolean shutdown(Duration timeout) {
        return sockets.shutdown(timeout);
    }
}
