package io.jangada.server.admission;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;

import java.util.concurrent.TimeUnit;

/**
 * Takes new connections no faster than the event loops set them up, a few in each turn. Thousands
 * that come at once then wait in the system's queue, and not ahead of the calls of those who are
 * there. One for each address; owned by the thread that accepts.
 */
public final class Arrivals extends ChannelInboundHandlerAdapter {
    /** So many are being set up at a time, at most. */
    static final int AT_ONCE = 4 * Runtime.getRuntime().availableProcessors();

    /** What a loop does this much later it does in another turn, behind the first bytes. */
    static final long SETTLING_MILLIS = 2;

    /** A loop that is stuck must not shut everybody out. */
    static final long PATIENCE_MILLIS = 50;

    private static final AttributeKey<Boolean> PACED = AttributeKey.valueOf(Arrivals.class, "on");

    private int unsettled;

    private Arrivals() {}

    /** Paces all that {@code acceptor} takes from now on; from any thread, any number of times. */
    public static void pace(Channel acceptor) {
        if (acceptor.attr(PACED).setIfAbsent(true) == null) {
            acceptor.pipeline().addFirst(new Arrivals());
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext acceptor, Object message) {
        Channel connection = (Channel) message;
        acceptor.fireChannelRead(connection);
        if (!connection.isOpen()) { // one too many has no loop
            return;
        }
        Promise<Boolean> settled = acceptor.executor().newPromise();
        Runnable settle = () -> settled.trySuccess(true);
        Future<?> _ =
                connection.eventLoop().schedule(settle, SETTLING_MILLIS, TimeUnit.MILLISECONDS);
        Future<?> _ = acceptor.executor().schedule(settle, PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
        if (++unsettled >= AT_ONCE) {
            acceptor.channel().config().setAutoRead(false);
        }
        Future<?> _ =
                settled.addListener(_ -> {
                    if (unsettled-- == AT_ONCE) {
                        acceptor.channel().config().setAutoRead(true);
                    }
                });
    }
}
