package io.jangada.server.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCounted;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;

/**
 * The two ends of a TLS connection in memory, after their handshake and one byte in each direction.
 */
final class TlsPair implements AutoCloseable {
    final End client;
    final End server;

    static final class End extends ChannelInboundHandlerAdapter {
        final EmbeddedChannel channel;
        final SslHandler tls;
        final List<Throwable> errors = new ArrayList<>();
        int receivedBytes;

        End(EmbeddedChannel channel, SslHandler tls) {
            this.channel = channel;
            this.tls = tls;
            channel.pipeline().addLast(tls, this);
        }

        boolean isNative() {
            return tls.engine() instanceof ReferenceCounted;
        }

        void send(int bytes) {
            var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[bytes]));
        }

        boolean deliverTo(End other) {
            channel.runPendingTasks();
            ByteBuf next = channel.readOutbound();
            if (next != null && other.channel.isOpen()) {
                other.channel.writeInbound(next);
            } else if (next != null) {
                next.release();
            }
            return next != null;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf data = (ByteBuf) message;
            receivedBytes += data.readableBytes();
            data.release();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            errors.add(cause);
        }
    }

    TlsPair(
            SslHandler caller,
            String callerAddress,
            BiFunction<Channel, ByteBuf, @Nullable SslHandler> port) {
        EmbeddedChannel accepted =
                new EmbeddedChannel() {
                    @Override
                    protected SocketAddress remoteAddress0() {
                        return new InetSocketAddress(InetAddress.ofLiteral(callerAddress), 1);
                    }
                };
        accepted.freezeTime();
        caller.setHandshakeTimeoutMillis(0);
        client = new End(new EmbeddedChannel(), caller);
        ByteBuf hello = (ByteBuf) client.channel.outboundMessages().element();
        server = new End(accepted, Objects.requireNonNull(port.apply(accepted, hello)));
        deliver();
        client.send(1);
        server.send(1);
        deliver();
    }

    void deliver() {
        boolean delivered = true;
        while (delivered) {
            delivered = client.deliverTo(server) || server.deliverTo(client);
        }
    }

    boolean isServed() {
        return client.receivedBytes > 0 && server.receivedBytes > 0;
    }

    @Override
    public void close() {
        client.channel.finishAndReleaseAll();
        server.channel.finishAndReleaseAll();
    }
}
