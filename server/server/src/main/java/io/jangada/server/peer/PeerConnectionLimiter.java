package io.jangada.server.peer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import java.util.concurrent.Semaphore;

/**
 * Closes inbound peer connections beyond a limit that all listen addresses share. They could
 * otherwise use up the file descriptors that the write-ahead log needs.
 */
@Sharable
final class PeerConnectionLimiter extends ChannelInboundHandlerAdapter {
    private final Semaphore free;

    PeerConnectionLimiter(int max) {
        this.free = new Semaphore(max);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Channel connection = (Channel) message;
        if (!free.tryAcquire()) {
            connection.unsafe().closeForcibly();
            return;
        }
        var _ = connection.closeFuture().addListener(_ -> free.release());
        context.fireChannelRead(message);
    }
}
