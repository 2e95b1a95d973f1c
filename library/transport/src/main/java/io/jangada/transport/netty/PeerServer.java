package io.jangada.transport.netty;

import io.jangada.transport.Address;
import io.jangada.transport.stream.SocketHandle;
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
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Listens on the addresses of a port, and sets up each inbound connection. Thread-safe. */
final class PeerServer implements SocketHandle {
    private static final long HANDSHAKE_TIMEOUT_SECONDS = 5;
    private static final long UNBIND_SECONDS = 2;

    private final Port port;
    private final EventLoopGroup loops;
    private final Executor tlsExecutor;
    private final SocketExtension extension;
    private final UnverifiedConnections unverified;
    private final @Nullable TlsHandlers tls;
    private final List<Channel> listeners = new CopyOnWriteArrayList<>();

    /** The listening sockets and the connections. */
    private final Map<Channel, Executor> sockets = new ConcurrentHashMap<>();

    private final CountDownLatch terminated = new CountDownLatch(1);
    private volatile boolean shutdown;

    PeerServer(Port port, EventLoopGroup loops, Executor tlsExecutor, SocketExtension extension) {
        this.port = port;
        this.loops = loops;
        this.tlsExecutor = tlsExecutor;
        this.extension = extension;
        this.unverified = new UnverifiedConnections(extension);
        this.tls = port.tls() == null ? null : extension.tlsForPort(port.tls());
    }

    void start() throws IOException {
        for (Address address : port.listen()) {
            String path = address.socketPath();
            ChannelFuture bound =
                    bind(path != null ? UnixDomainSocketAddress.of(path) : address.socket());
            if (!bound.awaitUninterruptibly().isSuccess()) {
                close();
                throw new IOException("cannot bind " + address, bound.cause());
            }
            listeners.add(bound.channel());
            track(bound.channel());
        }
    }

    private ChannelFuture bind(SocketAddress address) {
        ChannelFactory<ServerChannel> factory = () -> extension.newServerChannel(address);
        return new ServerBootstrap()
                .group(loops)
                .channelFactory(factory)
                .handler(port.limiter())
                .childHandler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel connection) {
                                accept(connection);
                            }
                        })
                .bind(extension.channelAddress(address));
    }

    /** Called on the event loop of {@code connection}. */
    void accept(Channel connection) {
        ConnectionExecutor executor = track(connection);
        // An HTTP/1 connection never completes the handshake, so this also limits its life.
        Future<?> timeout =
                executor.schedule(
                        () -> NettyPlatform.closeSocket(connection),
                        TimeUnit.SECONDS.toNanos(HANDSHAKE_TIMEOUT_SECONDS));
        var _ = connection.closeFuture().addListener(_ -> timeout.cancel(false));
        // Nor does the end of its handshake let a connection beyond the limit stay.
        Future<?> untilHandshake =
                port.limiter().surplusHandlerOf(connection) == null
                        ? timeout
                        : connection.newSucceededFuture();
        connection.config().setRecvByteBufAllocator(PeerHttp2Handler.newReadBuffers(port.kind()));
        IoPacer.install(connection);
        Runnable onVerified =
                port.kind() == PortKind.PEER ? unverified.track(connection) : () -> {};
        if (tls != null) {
            connection.pipeline().addLast(tls.newAcceptor(tlsExecutor));
        }
        connection
                .pipeline()
                .addLast(
                        new PeerProtocolDetector(
                                extension,
                                () ->
                                        new PeerServerHandler(
                                                connection,
                                                executor,
                                                port,
                                                untilHandshake,
                                                onVerified)),
                        new PeerErrorHandler(extension));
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
            executor.executeLater(() -> NettyPlatform.closeSocket(socket));
        }
        return executor;
    }

    private void checkTermination() {
        if (shutdown && sockets.isEmpty()) {
            terminated.countDown();
        }
    }

    /** Waits until the addresses are free, but not for the connections. */
    @Override
    public void close() {
        shutdown = true;
        sockets.forEach(
                (socket, executor) -> executor.execute(() -> NettyPlatform.closeSocket(socket)));
        checkTermination();
        for (Channel listener : listeners) {
            if (!listener.eventLoop().inEventLoop()) {
                listener.closeFuture().awaitUninterruptibly(UNBIND_SECONDS, TimeUnit.SECONDS);
            }
        }
    }

    @Override
    public boolean awaitClosed(long timeoutNanos) throws InterruptedException {
        return terminated.await(timeoutNanos, TimeUnit.NANOSECONDS);
    }
}
