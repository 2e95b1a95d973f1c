package io.jangada.frontend.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.transport.netty.TlsHandlers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.ImmediateExecutor;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The two ends of a TLS connection in memory, after their handshake and one byte in each direction.
 */
final class TlsPair implements AutoCloseable {
    private static final int HANDSHAKE_RECORD = 22;

    final End client;
    final End server;

    static final class End extends ChannelInboundHandlerAdapter {
        final EmbeddedChannel channel;
        final List<Throwable> errors = new ArrayList<>();
        int receivedBytes;
        private @Nullable SslHandler tls;

        End(ChannelHandler first) {
            channel = new EmbeddedChannel();
            channel.freezeTime();
            channel.pipeline().addLast(first, this);
        }

        /** Returns the handler, once its handshake has succeeded or failed. */
        SslHandler tls() {
            return Objects.requireNonNull(tls);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent) {
                tls = context.pipeline().get(SslHandler.class);
            }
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

    TlsPair(SslHandler caller, TlsHandlers port) {
        this(new End(caller), new End(port.newAcceptor(ImmediateExecutor.INSTANCE)));
    }

    TlsPair(End client, End server) {
        this.client = client;
        this.server = server;
        deliver();
        client.send(1);
        server.send(1);
        deliver();
    }

    /** Splits handshake messages into records. */
    static ByteBuf toRecords(ByteBuf messages, int recordBytes) {
        ByteBuf records = Unpooled.buffer();
        while (messages.isReadable()) {
            int length = Math.min(recordBytes, messages.readableBytes());
            records.writeByte(HANDSHAKE_RECORD).writeShort(0x0301).writeShort(length);
            records.writeBytes(messages, length);
        }
        return records;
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

    void assertServed() {
        assertThat(isServed()).as("served despite %s %s", client.errors, server.errors).isTrue();
    }

    @Override
    public void close() {
        client.channel.finishAndReleaseAll();
        server.channel.finishAndReleaseAll();
    }
}
