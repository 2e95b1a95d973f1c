package io.jangada.frontend.admission;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;

import java.util.concurrent.TimeUnit;

/**
 * Throttles the accepting of connections to the rate at which the event loops set them up. A burst
 * of thousands of connections then waits in the kernel's accept queue instead of delaying the calls
 * of connected clients. It also waits there while the server's {@link SocketLimit} is reached.
 * There is one instance per listening address, owned by the accepting thread.
 */
public final class AcceptThrottle extends ChannelInboundHandlerAdapter {
    /** The most connections that are being set up at the same time. */
    static final int CONCURRENT_SETUPS_MAX = 4 * Runtime.getRuntime().availableProcessors();

    /**
     * A task delayed by this much runs in a later iteration of the event loop, after the
     * connection's first bytes were handled.
     */
    static final long SETUP_DELAY_MILLIS = 2;

    /**
     * A setup counts as finished after this long, so that one stuck event loop cannot block all new
     * connections.
     */
    static final long SETUP_TIMEOUT_MILLIS = 50;

    private final SocketLimit sockets;
    private int pendingSetups;

    public AcceptThrottle(SocketLimit sockets) {
        this.sockets = sockets;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext acceptor) {
        sockets.onRoom(() -> updateAccepting(acceptor));
    }

    @Override
    public void channelRead(ChannelHandlerContext acceptor, Object message) {
        Channel connection = (Channel) message;
        acceptor.fireChannelRead(connection);
        if (!connection.isOpen()) { // its registration has failed, so it has no event loop
            return;
        }
        Promise<Boolean> setUp = acceptor.executor().newPromise();
        Runnable markSetUp = () -> setUp.trySuccess(true);
        Future<?> _ =
                connection
                        .eventLoop()
                        .schedule(markSetUp, SETUP_DELAY_MILLIS, TimeUnit.MILLISECONDS);
        Future<?> _ =
                acceptor.executor()
                        .schedule(markSetUp, SETUP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        pendingSetups++;
        sockets.add();
        updateAccepting(acceptor);
        Future<?> _ =
                connection
                        .closeFuture()
                        .addListener(_ -> acceptor.executor().execute(sockets::remove));
        Future<?> _ =
                setUp.addListener(_ -> {
                    pendingSetups--;
                    updateAccepting(acceptor);
                });
    }

    private void updateAccepting(ChannelHandlerContext acceptor) {
        Channel listener = acceptor.channel();
        if (listener.isOpen()) {
            listener.config()
                    .setAutoRead(pendingSetups < CONCURRENT_SETUPS_MAX && !sockets.isReached());
        }
    }
}
