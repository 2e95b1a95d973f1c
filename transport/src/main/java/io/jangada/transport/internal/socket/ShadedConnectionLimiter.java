package io.jangada.transport.internal.socket;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler.Sharable;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Closes inbound peer connections beyond a limit that all listen addresses share. gRPC would accept
 * any number, and they could use up the file descriptors that the write-ahead log needs.
 */
@Sharable
final class ShadedConnectionLimiter extends ChannelInboundHandlerAdapter {
    private final int max;
    private final AtomicInteger openConnections = new AtomicInteger();

    ShadedConnectionLimiter(int max) {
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
        Future<?> unused =
                connection.closeFuture().addListener(ignored -> openConnections.decrementAndGet());
        context.fireChannelRead(message);
    }
}
