package io.jangada.server.peer;

import io.jangada.frontend.http.EventLoops;
import io.jangada.transport.Address;
import io.jangada.transport.PeerTls;
import io.jangada.transport.TransportSettings;
import io.jangada.transport.internal.codec.FrameBatch;
import io.jangada.transport.internal.socket.GrpcSockets;
import io.jangada.transport.internal.socket.PeerConnection;
import io.jangada.transport.internal.socket.SocketHandle;
import io.jangada.transport.internal.socket.StreamHandler;
import io.jangada.transport.internal.socket.TransportSockets;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The peer transport's sockets on the HTTP/2 codec that also serves the clients, so that the
 * process compiles only one. The event loops are the transport's own, so that clients cannot delay
 * a heartbeat. An inbound connection reaches the Raft thread only when its hello is accepted.
 */
public final class NettyPeerSockets implements TransportSockets {
    private final EventLoopGroup raftLoop = EventLoops.newGroup(1, RAFT_THREAD_NAME);
    private final EventLoopGroup loops =
            EventLoops.newGroup(
                    TransportSockets.EVENT_LOOP_COUNT - 1, TransportSockets.THREAD_NAME);
    private final @Nullable PeerEndpoints endpoints;

    /** Creates sockets for a server that only calls its peers, as it does before it has joined. */
    public NettyPeerSockets() {
        this.endpoints = null;
    }

    public NettyPeerSockets(PeerEndpoints endpoints) {
        this.endpoints = endpoints;
    }

    @Override
    public EventLoop raftLoop() {
        return raftLoop.next();
    }

    @Override
    public ScheduledExecutorService nextEventLoop() {
        return loops.next();
    }

    @Override
    public boolean isInEventLoop(ScheduledExecutorService loop) {
        return ((EventLoop) loop).inEventLoop();
    }

    @Override
    public SocketHandle listen(TransportSettings settings, Map<String, StreamHandler> handlers)
            throws IOException {
        PeerServer server =
                new PeerServer(
                        settings,
                        new PeerServerHandler.Service(
                                handlers,
                                FrameBatch.messageBytesMax(settings.limits()),
                                raftLoop()),
                        loops,
                        Objects.requireNonNull(endpoints, "these sockets can only call peers"));
        server.start();
        return server;
    }

    @Override
    public PeerConnection connect(
            TransportSettings settings, Address address, ScheduledExecutorService loop) {
        return new PeerChannel(
                address,
                settings.tls(),
                settings.limits().connectTimeout(),
                FrameBatch.messageBytesMax(settings.limits()),
                (EventLoop) loop,
                loops);
    }

    @Override
    public PeerConnection connectToSeed(
            Address address, @Nullable PeerTls tls, Duration connectTimeout) {
        return new PeerChannel(
                address,
                tls,
                connectTimeout,
                GrpcSockets.SEED_RESPONSE_BYTES_MAX,
                loops.next(),
                loops);
    }

    @Override
    public boolean shutdown(Duration timeout) {
        long nanos = timeout.toNanos();
        long deadline = System.nanoTime() + nanos;
        var raftEnded = raftLoop.shutdownGracefully(0, nanos, TimeUnit.NANOSECONDS);
        var othersEnded = loops.shutdownGracefully(0, nanos, TimeUnit.NANOSECONDS);
        return raftEnded.awaitUninterruptibly(nanos, TimeUnit.NANOSECONDS)
                && othersEnded.awaitUninterruptibly(
                        deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
}
