package io.jangada.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.admission.AcceptThrottle;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.DefaultChannelId;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.ssl.ApplicationProtocolNegotiationHandler;
import io.netty.handler.ssl.SniHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.util.Mapping;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The handlers and the timeout that each client connection gets. */
final class ClientConnectionsTest {
    /** The start of a TLS record of 512 bytes. */
    private static final byte[] RECORD = {22, 3, 1, 2, 0, 1};

    private static final Mapping<String, SslContext> NO_HOST =
            _ -> {
                throw new AssertionError(
                        "the ClientHello is incomplete, so no host name can be looked up");
            };

    private final EmbeddedChannel client =
            new EmbeddedChannel(
                    new EmbeddedChannel(),
                    DefaultChannelId.newInstance(),
                    true,
                    false,
                    new FlushConsolidationHandler());

    private final ClientConnections connections = new ClientConnections();

    private void advanceSeconds(int seconds) {
        client.advanceTimeBy(seconds, TimeUnit.SECONDS);
        client.runScheduledPendingTasks();
    }

    @Test
    void closesConnectionThatDoesNotIdentifyItsProtocol() {
        connections.register(client.pipeline());
        client.writeInbound(Unpooled.wrappedBuffer(RECORD, 0, 3));
        advanceSeconds(9);
        assertThat(client.isOpen()).isTrue();
        advanceSeconds(1);
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void keepsConnectionOpenAfterItsFirstBytes() {
        connections.register(client.pipeline());
        client.writeInbound(Unpooled.wrappedBuffer(RECORD));
        advanceSeconds(1000);
        assertThat(client.isOpen()).isTrue();
    }

    @Test
    void closesConnectionThatStallsInTheTlsHandshake() {
        client.pipeline().addLast(new SniHandler(NO_HOST, 0, 0)); // no handshake timeout
        connections.register(client.pipeline());
        client.writeInbound(Unpooled.wrappedBuffer(RECORD));
        advanceSeconds(9);
        assertThat(client.isOpen()).isTrue();
        advanceSeconds(1);
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void drainClosesConnectionInTheTlsHandshake() {
        client.pipeline()
                .addLast(new SniHandler(NO_HOST, 0, 0))
                .addLast(
                        new ApplicationProtocolNegotiationHandler("http/1.1") {
                            @Override
                            protected void configurePipeline(
                                    ChannelHandlerContext context, String protocol) {}
                        });
        connections.register(client.pipeline());
        client.writeInbound(Unpooled.wrappedBuffer(RECORD));
        assertThat(client.isOpen()).isTrue();
        drain();
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void drainClosesConnectionThatHasSentNothing() {
        connections.register(client.pipeline());
        drain();
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void drainLeavesHttp1ConnectionOpen() {
        connections.register(client.pipeline());
        client.writeInbound(Unpooled.copiedBuffer("GET /health", StandardCharsets.US_ASCII));
        drain();
        assertThat(client.isOpen()).isTrue();
    }

    @Test
    void closesConnectionThatArrivesDuringTheDrain() {
        drain();
        connections.register(client.pipeline());
        assertThat(client.isOpen()).isFalse();
    }

    private void drain() {
        connections.drain(Duration.ZERO);
        client.runPendingTasks();
    }

    @Test
    void sendsResponsesOfOneEventLoopIterationInOneWrite() {
        connections.register(client.pipeline());
        AtomicInteger writes = new AtomicInteger();
        client.pipeline()
                .addFirst(
                        new ChannelOutboundHandlerAdapter() {
                            @Override
                            public void flush(ChannelHandlerContext context) {
                                writes.incrementAndGet();
                                context.flush();
                            }
                        });
        for (int i = 0; i < 3; i++) {
            client.eventLoop()
                    .execute(() -> {
                        ChannelFuture _ = client.writeAndFlush("a response");
                    });
        }
        client.runPendingTasks();
        assertThat(client.outboundMessages()).hasSize(3);
        assertThat(writes).hasValue(1);
    }

    @Test
    void installsTheAcceptThrottle() {
        connections.register(client.pipeline());
        assertThat(client.parent().pipeline().get(AcceptThrottle.class)).isNotNull();
    }
}
