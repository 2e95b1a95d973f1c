package io.jangada.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.concurrent.Future;

import java.util.concurrent.TimeUnit;

/**
 * Decides when an HTTP/2 connection is not read: while its client does not read the responses, and
 * briefly after a request was shed. Owned by the connection's event loop.
 *
 * <p>Most of the cost of shedding a request is the wake-up and the system calls. The requests that
 * arrive during a pause share them, which leaves the CPU to those that were admitted.
 */
final class ReadGate extends ChannelDuplexHandler {
    /**
     * Reading stops while this much waits for the socket. Flow control does not cover headers, so a
     * client that reads nothing could otherwise fill the memory with its error responses.
     */
    private static final int UNSENT_BYTES_MAX = 1 << 20;

    static final long PAUSE_MILLIS = 50;

    /**
     * There is no pause if this much was read since the previous shedding, because more may be
     * waiting. A connection is therefore drained between two pauses.
     */
    static final int PAUSE_BYTES_MAX = 128 << 10;

    private long bytesRead;
    private boolean shed;

    /** Notes that a request of the current read was shed. */
    void onRequestShed() {
        shed = true;
    }

    /** Stops reading until the channel is writable, if too many responses are unsent. */
    static void stopIfClientLags(Channel channel) {
        if (isClientLagging(channel)) {
            channel.config().setAutoRead(false);
        }
    }

    private static boolean isClientLagging(Channel channel) {
        return channel.bytesBeforeWritable() > UNSENT_BYTES_MAX;
    }

    /** Netty's HTTP/2 handler asks for the next read even if automatic reading is off. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (context.channel().config().isAutoRead()) {
            context.read();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        bytesRead += ((ByteBuf) message).readableBytes();
        context.fireChannelRead(message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (shed) {
            if (bytesRead < PAUSE_BYTES_MAX) {
                pause(context.channel());
            }
            shed = false;
            bytesRead = 0;
        }
        context.fireChannelReadComplete();
    }

    private static void pause(Channel channel) {
        channel.config().setAutoRead(false);
        Runnable resume = () -> resume(channel);
        Future<?> _ = channel.eventLoop().schedule(resume, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static void resume(Channel channel) {
        if (channel.isActive() && !isClientLagging(channel)) {
            channel.config().setAutoRead(true);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable()) {
            context.channel().config().setAutoRead(true);
        }
        context.fireChannelWritabilityChanged();
    }
}
