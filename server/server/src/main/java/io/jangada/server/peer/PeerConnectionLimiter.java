package io.jangada.server.peer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Closes inbound peer connections beyond a limit that all listen addresses share. They could
 * otherwise use up the file descriptors that the write-ahead log needs.
 */
@Sharable
final class PeerConnectionLimiter extends ChannelInboundHandlerAdapter {
    private final int max;
    private final AtomicInteger openConnections = new AtomicInteger();

    PeerConnectionLimiter(int max) {
        this.max = max;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Channel connection = (Channel) message;
        if (openConnections.get() >= max) {
            connection.unsafe().closeForcibly();
            return;
        }
        openConnections.incrementAndGet();
        var _ = connection.closeFuture().addListener(_ -> openConnections.decrementAndGet());
        context.fireChannelRead(message);
    }
}
