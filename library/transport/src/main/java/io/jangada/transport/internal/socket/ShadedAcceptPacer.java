package io.jangada.transport.internal.socket;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Stops accepting until the Raft thread has set up the connections accepted so far. A flood then
 * waits in the kernel's backlog, and not in that loop's queue ahead of a heartbeat.
 */
final class ShadedAcceptPacer extends ChannelInboundHandlerAdapter {
    private final ScheduledExecutorService raftLoop;

    ShadedAcceptPacer(ScheduledExecutorService raftLoop) {
        this.raftLoop = raftLoop;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object connection) {
        Channel listener = context.channel();
        context.fireChannelRead(connection);
        listener.config().setAutoRead(false);
        // The loop polls its sockets before it runs a scheduled task.
        var _ = raftLoop.schedule(() -> resume(listener), 0, TimeUnit.NANOSECONDS);
    }

    private static void resume(Channel listener) {
        listener.eventLoop().execute(() -> listener.config().setAutoRead(listener.isOpen()));
    }
}
