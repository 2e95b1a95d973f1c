package io.jangada.server.peer;

import io.jangada.frontend.http.EventLoops;
import io.jangada.frontend.tls.SslHandlerFactory;
import io.jangada.transport.Address;
import io.jangada.transport.TransportSettings;
import io.jangada.transport.internal.socket.GrpcSockets;
import io.jangada.transport.internal.socket.SocketHandle;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Listens on the peer addresses, and sets up each inbound connection. Thread-safe. */
final class PeerServer implements SocketHandle {
    private final TransportSettings settings;
    private final PeerServerHandler.Service service;
    private final EventLoopGroup loops;
    private final PeerEndpoints endpoints;
    private final UnverifiedConnections unverified;
    private final PeerConnectionLimiter limiter;
    private final @Nullable SslHandlerFactory tls;

    /** The listening sockets and the connections. */
    private final Map<Channel, Executor> sockets = new ConcurrentHashMap<>();

    private final CountDownLatch terminated = new CountDownLatch(1);
    private volatile boolean shutdown;

    PeerServer(
            TransportSettings settings,
            PeerServerHandler.Service service,
            EventLoopGroup loops,
            PeerEndpoints endpoints) {
        this.settings = settings;
        this.service = service;
        this.loops = loops;
        this.endpoints = endpoints;
        this.unverified = new UnverifiedConnections(endpoints.memory);
        this.limiter = new PeerConnectionLimiter(settings.limits().connectionsMax());
        this.tls =
                settings.listen().getFirst().tls()
                        ? SslHandlerFactory.forPeerPort(Objects.requireNonNull(settings.tls()))
                        : null;
    }

    void start() throws IOException {
        for (Address address : settings.listen()) {
            String path = address.socketPath();
            ChannelFuture bound =
                    bind(path != null ? UnixDomainSocketAddress.of(path) : address.socket());
            if (!bound.awaitUninterruptibly().isSuccess()) {
                close();
                throw new IOException("cannot bind " + address, bound.cause());
            }
            track(bound.channel());
        }
    }

    private ChannelFuture bind(SocketAddress address) {
        ChannelFactory<ServerChannel> listeners = () -> EventLoops.newServerChannel(address);
        return new ServerBootstrap()
                .group(loops)
                .channelFactory(listeners)
                .handler(limiter)
                .childHandler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel connection) {
                                accept(connection);
                            }
                        })
                .bind(EventLoops.bindAddress(address));
    }

    /** Called on the event loop of {@code connection}. */
    void accept(Channel connection) {
        ConnectionExecutor executor = track(connection);
        // An HTTP/1 connection never completes the handshake, so this also limits its life.
        Future<?> timeout =
                executor.schedule(
                        () -> PeerErrorHandler.closeSocket(connection),
                        TimeUnit.SECONDS.toNanos(GrpcSockets.HANDSHAKE_TIMEOUT_SECONDS));
        var _ = connection.closeFuture().addListener(_ -> timeout.cancel(false));
        connection.config().setRecvByteBufAllocator(PeerHttp2Handler.newReadBuffers());
        Runnable onVerified = unverified.track(connection);
        if (tls != null) {
            connection.pipeline().addLast(tls.newAcceptor());
        }
        connection
                .pipeline()
                .addLast(
                        new PeerProtocolDetector(
                                endpoints,
                                () ->
                                        new PeerServerHandler(
                                                connection,
                                                executor,
                                                service,
                                                timeout,
                                                onVerified)),
                        new PeerErrorHandler());
    }

    private ConnectionExecutor track(Channel socket) {
        ConnectionExecutor executor = new ConnectionExecutor(socket::eventLoop);
        sockets.put(socket, executor);
        var _ =
                socket.closeFuture()
                        .addListener(_ -> {
                            sockets.remove(socket);
                            checkTermination();
                        });
        if (shutdown) {
            executor.executeLater(() -> PeerErrorHandler.closeSocket(socket));
        }
        return executor;
    }

    private void checkTermination() {
        if (shutdown && sockets.isEmpty()) {
            terminated.countDown();
        }
    }

    @Override
    public void close() {
        shutdown = true;
        sockets.forEach(
                (socket, executor) -> executor.execute(() -> PeerErrorHandler.closeSocket(socket)));
        checkTermination();
    }

    @Override
    public boolean awaitClosed(long timeoutNanos) throws InterruptedException {
        return terminated.await(timeoutNanos, TimeUnit.NANOSECONDS);
    }
}
