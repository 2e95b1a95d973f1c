package io.jangada.server.http;

import io.jangada.server.memory.ClientMemory;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;

import javax.net.ssl.SSLSession;

/** What the requests of one connection share, whatever its protocol. Owned by its event loop. */
final class ClientConnection {
    /** How long after the start of a drain a request that was already sent may still arrive. */
    static final long DRAIN_MILLIS = 200;

    /** The limit on the headers of one request. */
    static final int HEADER_BYTES_MAX = 8192;

    /** The user events that the server fires in a connection's pipeline. */
    enum Event {
        DRAIN
    }

    final Channel channel;
    final HttpHandler handler;
    final Executor blockingExecutor;
    final InetAddress address;
    final ClientMemory memory;
    final StallMonitor stalls;

    /** Set before the first request. Other threads also read it. */
    volatile @Nullable SslHandler tls;

    private final Runnable flush = this::flush;
    private boolean flushScheduled;

    ClientConnection(
            Channel channel, HttpHandler handler, Executor blockingExecutor, ClientMemory memory) {
        this.memory = memory;
        this.stalls = new StallMonitor(channel.eventLoop());
        this.channel = channel;
        this.handler = handler;
        this.blockingExecutor = blockingExecutor;
        this.address =
                channel.remoteAddress() instanceof InetSocketAddress remote
                        ? remote.getAddress()
                        : InetAddress.getLoopbackAddress();
    }

    @Nullable SSLSession sslSession() {
        SslHandler current = tls;
        return current == null ? null : current.engine().getSession();
    }

    /**
     * Flushes after the tasks that the event loop already has, so that their responses leave in one
     * system call. Flushing at once would also run the callbacks of other requests inside this one.
     */
    void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            channel.eventLoop().execute(flush);
        }
    }

    private void flush() {
        flushScheduled = false;
        channel.flush();
    }

    /**
     * Bypasses the handlers of HTTP/2 and TLS, which would first wait to send their last frames.
     */
    static void closeSocket(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        ChannelFuture _ = first == null ? channel.close() : first.close();
    }
}
