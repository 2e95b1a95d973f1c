package io.jangada.server.http;

import io.jangada.server.admission.AcceptThrottle;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.ssl.ApplicationProtocolNegotiationHandler;
import io.netty.handler.ssl.SniHandler;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.GlobalEventExecutor;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the open client connections so that a member can shut down gracefully: it stops accepting,
 * sends GOAWAY, and still serves every call that a client sent before it received the GOAWAY.
 * Armeria alone would abort those calls, and clients would not know whether they took effect.
 */
final class ClientConnections {
    /**
     * A client has this long to send the bytes that identify its protocol, and as long again for
     * its TLS handshake.
     */
    private static final Duration FIRST_BYTES_TIMEOUT = Duration.ofSeconds(10);

    private static final int FLUSHES_PER_WRITE_MAX = 256;

    private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private volatile boolean draining;

    /** Tracks a new connection until it closes, and installs its handlers and its timeout. */
    void register(ChannelPipeline pipeline) {
        open.add(pipeline.channel());
        if (draining) {
            ChannelFuture _ = pipeline.channel().close();
            return;
        }
        pipeline.addFirst(new Http2UpgradeBlocker());
        consolidateFlushes(pipeline);
        Channel channel = pipeline.channel();
        // A server that also has Unix domain sockets cannot enable keepalive globally.
        if (channel instanceof SocketChannel tcp) {
            tcp.config().setKeepAlive(true);
        }
        AcceptThrottle.install(channel.parent());
        Future<?> timeout =
                channel.eventLoop()
                        .schedule(
                                () -> closeIfSilent(channel),
                                FIRST_BYTES_TIMEOUT.toSeconds(),
                                TimeUnit.SECONDS);
        ChannelFuture _ = channel.closeFuture().addListener(_ -> timeout.cancel(false));
    }

    /**
     * Sends the responses of one event loop iteration in one write. Armeria's own handler
     * consolidates only during a read, but responses to writes that were committed together are
     * sent later.
     */
    private static void consolidateFlushes(ChannelPipeline pipeline) {
        pipeline.replace(
                FlushConsolidationHandler.class,
                null,
                new FlushConsolidationHandler(FLUSHES_PER_WRITE_MAX, true));
    }

    /** Clients that connect and send nothing would use up the connection limit. */
    private static void closeIfSilent(Channel channel) {
        ChannelPipeline pipeline = channel.pipeline();
        if (pipeline.get(Http2UpgradeBlocker.class) != null
                || pipeline.get(SniHandler.class) != null) {
            ChannelFuture _ = channel.close();
        }
    }

    /**
     * Stops accepting, sends GOAWAY, and waits up to {@code timeout} for the calls in flight.
     * HTTP/1.1 has no GOAWAY, so its connections stay open. A connection that has no protocol yet
     * is closed: its first call would arrive just in time to be aborted.
     */
    void drain(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        draining = true;
        // A copy, because the group shrinks while its connections close.
        List<Channel> channels = new ArrayList<>(open);
        for (Channel acceptor : channels.stream().map(Channel::parent).distinct().toList()) {
            ChannelFuture _ = acceptor.close().awaitUninterruptibly();
        }
        for (Future<Void> drained : channels.stream().map(ClientConnections::drain).toList()) {
            boolean _ =
                    drained.awaitUninterruptibly(
                            deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }

    /**
     * Decides on the event loop, where the handshake cannot end between the check and the close.
     */
    private static Future<Void> drain(Channel channel) {
        ChannelPromise drained = channel.newPromise();
        channel.eventLoop()
                .execute(() -> {
                    ChannelPipeline pipeline = channel.pipeline();
                    if (pipeline.get(Http2ConnectionHandler.class) != null
                            || pipeline.get(ApplicationProtocolNegotiationHandler.class) != null
                            || pipeline.get(Http2UpgradeBlocker.class) != null) {
                        ChannelFuture _ = channel.close(drained);
                    } else {
                        boolean _ = drained.trySuccess();
                    }
                });
        return drained;
    }

    /** Waits up to {@code timeout} until all connections are closed. */
    void awaitClosed(Duration timeout) {
        boolean _ = open.newCloseFuture().awaitUninterruptibly(timeout.toMillis());
    }
}
