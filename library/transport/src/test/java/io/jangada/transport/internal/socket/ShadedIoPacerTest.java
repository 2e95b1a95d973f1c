package io.jangada.transport.internal.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.SingleThreadEventLoop;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.jangada.testing.Await;
import io.jangada.transport.Address;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

final class ShadedIoPacerTest {
    private static final int RECORD_BYTES = ShadedIoPacer.TURN_BYTES_MIN / 2;

    private long nowNanos;
    private final EmbeddedChannel connection =
            new EmbeddedChannel(new Discarder(), new ShadedIoPacer(() -> nowNanos));

    /** A write that reached the embedded channel would run its timers. */
    private static final class Discarder extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            promise.trySuccess();
        }
    }

    /** Reads and writes within one turn of the loop, which the channel's own methods would end. */
    private void transfer(int messages, int bytes, long nanosEach) {
        ChannelHandlerContext context = connection.pipeline().lastContext();
        ShadedIoPacer pacer = (ShadedIoPacer) context.handler();
        for (int i = 0; i < messages; i++) {
            nowNanos += nanosEach;
            pacer.channelRead(context, Unpooled.wrappedBuffer(new byte[bytes]));
            pacer.write(context, Unpooled.wrappedBuffer(new byte[bytes]), context.newPromise());
        }
    }

    private void assertPaused(boolean paused) {
        assertThat(connection.config().isAutoRead()).isEqualTo(!paused);
        assertThat(connection.isWritable()).isEqualTo(!paused);
    }

    @Test
    void slowTransferPausesUntilTheNextTurn() {
        for (int turn = 0; turn < 2; turn++) {
            transfer(1, RECORD_BYTES, ShadedIoPacer.TURN_NANOS);
            assertPaused(false);
            transfer(1, RECORD_BYTES, ShadedIoPacer.TURN_NANOS);
            assertPaused(true);

            connection.pipeline().fireChannelReadComplete();
            connection.runPendingTasks();
            assertPaused(false);
        }
    }

    @Test
    void fastTransferDoesNotPause() {
        transfer(3, RECORD_BYTES, 1);
        assertPaused(false);
    }

    @Test
    void heartbeatsDoNotPauseOnASlowLoop() {
        transfer(100, 100, ShadedIoPacer.TURN_NANOS);
        assertPaused(false);
    }

    @Test
    void isInstalledOnAcceptedAndDialedConnections() throws IOException {
        EventLoopGroup loops = ShadedPeerSockets.newEventLoops(1, "pacer-test");
        SingleThreadEventLoop loop = (SingleThreadEventLoop) loops.next();
        Address address = Address.plain(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        Server server =
                NettyServerBuilder.forAddress(address.socket())
                        .bossEventLoopGroup(loops)
                        .workerEventLoopGroup(loops)
                        .channelFactory(() ->
                                ShadedPeerSockets.newServerChannel(
                                        address, new ShadedConnectionLimiter(1, 0, "full"), loops))
                        .build()
                        .start();
        ManagedChannel dialed =
                ShadedPeerSockets.channelBuilder(
                                address, "127.0.0.1:" + server.getPort(), null, Await.TIMEOUT, loop)
                        .proxyDetector(_ -> null)
                        .build();
        try {
            Await.until(() -> dialed.getState(true) == ConnectivityState.READY);
            List<Channel> sockets = new ArrayList<>();
            CompletableFuture.runAsync(
                            () -> loop.registeredChannelsIterator().forEachRemaining(sockets::add),
                            loop)
                    .join();
            assertThat(sockets)
                    .filteredOn(socket -> !(socket instanceof ServerChannel))
                    .hasSize(2)
                    .allMatch(socket -> socket.pipeline().first() instanceof ShadedIoPacer);
        } finally {
            dialed.shutdownNow();
            server.shutdownNow();
            Await.until(() -> dialed.isTerminated() && server.isTerminated());
            var _ = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
    }
}
