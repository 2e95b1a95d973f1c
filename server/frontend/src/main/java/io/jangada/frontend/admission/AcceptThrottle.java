package io.jangada.frontend.admission;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;

import java.util.ArrayList;
import java.util.List;

/**
 * Throttles the accepting of connections to the rate at which the event loops set them up. A burst
 * of thousands of connections then waits in the kernel's accept queue instead of delaying the calls
 * of connected clients. It also waits there while the server has all the sockets that it may have.
 * The listeners of one server share an instance, which the accepting thread owns.
 */
@ChannelHandler.Sharable
public final class AcceptThrottle extends ChannelInboundHandlerAdapter {
    /** The most connections that are being set up at the same time. */
    static final int CONCURRENT_SETUPS_MAX = 4 * Runtime.getRuntime().availableProcessors();

    /** A task with this delay runs after the connection's first bytes were handled. */
    static final long SETUP_DELAY_MILLIS = 2;

    /** A setup ends after this long, so that a stuck event loop cannot block all connections. */
    static final long SETUP_TIMEOUT_MILLIS = 50;

    private final long socketsMax;
    private final List<Channel> listeners = new ArrayList<>();
    private int pendingSetups;

    /** Includes those that a late event loop has yet to refuse or evict. */
    private long openSockets;

    public AcceptThrottle(long socketsMax) {
        this.socketsMax = socketsMax;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext listener) {
        listeners.add(listener.channel());
    }

    @Override
    public void channelRead(ChannelHandlerContext listener, Object message) {
        Channel connection = (Channel) message;
        listener.fireChannelRead(connection);
        if (!connection.isOpen()) { // its registration has failed, so it has no event loop
            return;
        }
        count(1, 1);
        EventExecutor acceptor = listener.executor();
        Promise<Boolean> setUp = acceptor.<Boolean>newPromise().addListener(_ -> count(-1, 0));
        Runnable markSetUp = () -> setUp.trySuccess(true);
        Future<?> _ = connection.eventLoop().schedule(markSetUp, SETUP_DELAY_MILLIS, MILLISECONDS);
        Future<?> _ = acceptor.schedule(markSetUp, SETUP_TIMEOUT_MILLIS, MILLISECONDS);
        Future<?> _ =
                connection.closeFuture().addListener(_ -> acceptor.execute(() -> count(0, -1)));
    }

    private void count(int setups, int sockets) {
        pendingSetups += setups;
        openSockets += sockets;
        boolean accepts = pendingSetups < CONCURRENT_SETUPS_MAX && openSockets < socketsMax;
        listeners.removeIf(listener -> !listener.isOpen());
        listeners.forEach(listener -> listener.config().setAutoRead(accepts));
    }
}
