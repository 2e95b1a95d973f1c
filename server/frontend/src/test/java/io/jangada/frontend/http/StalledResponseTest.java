package io.jangada.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.testing.frontend.TestHttpServer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.util.concurrent.Future;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One response in one write, whose socket and clock the test drives. */
final class StalledResponseTest {
    private static final int LENGTH = 2 << 20;
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";
    private static final String GET_ON_STREAM_1 = "\0\0\3\1\5\0\0\0\1\u0082\u0086\u0084";
    private static final String WIDE_WINDOWS =
            "\0\0\4\10\0\0\0\0\0\1\0\0\0" + "\0\0\4\10\0\0\0\0\1\1\0\0\0";
    private static final String RESET_WITH_INTERNAL_ERROR = "\0\0\4\3\0\0\0\0\1\0\0\0\2";

    enum Protocol {
        HTTP1,
        HTTP2,
        WEBSOCKET
    }

    private final MemoryAccount account = TestHttpServer.newAccount();
    private final List<HttpExchange> exchanges = new ArrayList<>();
    private final StringBuilder received = new StringBuilder();
    private int socketRoom = 1000;
    private final EmbeddedChannel client =
            new EmbeddedChannel() {
                @Override
                protected void doWrite(ChannelOutboundBuffer unsent) {
                    while (socketRoom > 0 && unsent.current() instanceof ByteBuf next) {
                        int bytes = Math.min(socketRoom, next.readableBytes());
                        received.append(next.toString(next.readerIndex(), bytes, ISO_8859_1));
                        socketRoom -= bytes;
                        unsent.removeBytes(bytes);
                    }
                }
            };

    private HttpExchange request(String bytes) {
        client.freezeTime();
        new HttpServer(
                        new HttpServer.Settings(2, 100, Duration.ZERO, ConnectionSteering.NONE),
                        new ConnectionTable(account),
                        exchanges::add,
                        RefusalListener.NONE,
                        new BlockingExecutor())
                .accept(client, new HttpServer.Port(new InetSocketAddress(0), true, null));
        client.writeInbound(Unpooled.copiedBuffer(bytes, ISO_8859_1));
        return exchanges.getFirst();
    }

    private static Future<?> respond(HttpExchange exchange) {
        exchange.writeHeaders(new DefaultHttp2Headers().status("200"), false);
        return exchange.writeData(Unpooled.wrappedBuffer(new byte[LENGTH]), false);
    }

    private Future<?> respond(Protocol protocol) {
        return switch (protocol) {
            case HTTP1 -> respond(request("GET / HTTP/1.1\r\nHost: a\r\n\r\n"));
            case HTTP2 -> respond(request(PREFACE + GET_ON_STREAM_1 + WIDE_WINDOWS));
            case WEBSOCKET -> {
                List<WebSocket> sockets = new ArrayList<>();
                HttpExchange exchange =
                        request(
                                """
                                GET / HTTP/1.1\r
                                Host: a\r
                                Connection: Upgrade\r
                                Upgrade: websocket\r
                                Sec-WebSocket-Version: 13\r
                                Sec-WebSocket-Key: a\r
                                \r
                                """);
                exchange.upgradeToWebSocket("none", 1024, sockets::add);
                yield sockets.getFirst()
                        .writeText(Unpooled.wrappedBuffer(new byte[LENGTH]), true, true);
            }
        };
    }

    private void readFor(int seconds, int bytesPerSecond) {
        for (int i = 0; i < seconds && client.isOpen(); i++) {
            socketRoom = bytesPerSecond;
            client.flush();
            client.advanceTimeBy(1, TimeUnit.SECONDS);
            client.runPendingTasks();
            client.runPendingTasks();
        }
    }

    private void makeAnotherCallWait() {
        assertThat(
                        account.newClient()
                                .newReservation(MemoryKind.RESPONSES)
                                .resizeOrWait(account.totalBytes(), () -> {}))
                .isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void unreadSocketLosesItsMemoryAndItsConnection(Protocol protocol) {
        Future<?> written = respond(protocol);
        readFor(ResponseOutput.IDLE_SECONDS_MAX, 0);
        assertThat(written.isDone()).isFalse();
        assertThat(account.usedBytes(MemoryKind.RESPONSES)).isGreaterThanOrEqualTo(LENGTH);
        readFor(1 + Transfer.STEP_SECONDS_MAX, 0);
        assertThat(client.isOpen()).isFalse();
        assertThat(account.usedBytes(MemoryKind.RESPONSES)).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void steadyReaderKeepsItsResponseWhileOthersWait(Protocol protocol) {
        Future<?> written = respond(protocol);
        exchanges.getFirst().memory().newReservation(MemoryKind.RESPONSES).forceResize(64 << 20);
        makeAnotherCallWait();
        readFor(100, 80_000);
        assertThat(written.isSuccess()).isTrue();
        assertThat(exchanges.getFirst().hasEnded()).as("an idle stream is not stalled").isFalse();
    }

    @Test
    void responseOnCongestedConnectionYieldsOnlyToOtherConnections() {
        CallMemory memory = respondBeforeOwnWaiter(WIDE_WINDOWS);
        readFor(10, 14_000);
        assertThat(memory.isContended()).isFalse();
        assertThat(memory.bytes()).isGreaterThan(LENGTH);
        makeAnotherCallWait();
        assertThat(memory.isContended()).isTrue();
    }

    @Test
    void pausedStreamYieldsToItsOwnConnection() {
        CallMemory memory = respondBeforeOwnWaiter(windowUpdate(0, LENGTH));
        readFor(1, LENGTH);
        assertThat(memory.isContended()).isTrue();
    }

    @Test
    void responseOnStalledConnectionYieldsToItsOwnConnection() {
        var _ = respondBeforeOwnWaiter(windowUpdate(1, LENGTH));
        readFor(10, LENGTH);
        assertThat(received).endsWith(RESET_WITH_INTERNAL_ERROR);
    }

    enum Ending {
        READ,
        CLIENT_RESETS,
        SERVER_RESETS,
        CONNECTION_CLOSES,
        RESET_BEFORE_THE_RESPONSE
    }

    @ParameterizedTest
    @EnumSource
    void wholeResponseReleasesItsBuffer(Ending ending) {
        HttpExchange exchange = request(PREFACE + GET_ON_STREAM_1);
        ByteBuf body = Unpooled.directBuffer(LENGTH).writeZero(LENGTH);
        String reset = RESET_WITH_INTERNAL_ERROR;
        if (ending == Ending.RESET_BEFORE_THE_RESPONSE) {
            client.writeInbound(Unpooled.copiedBuffer(reset, ISO_8859_1));
        }
        exchange.writeHeaders(new DefaultHttp2Headers().status("200"), false);
        Future<?> _ = exchange.writeData(body, false);
        exchange.writeHeaders(new DefaultHttp2Headers(), true);
        readFor(1, 1000);

        switch (ending) {
            case READ -> client.writeInbound(Unpooled.copiedBuffer(WIDE_WINDOWS, ISO_8859_1));
            case CLIENT_RESETS -> client.writeInbound(Unpooled.copiedBuffer(reset, ISO_8859_1));
            case SERVER_RESETS -> exchange.reset();
            case CONNECTION_CLOSES -> exchange.connection.closeNow();
            case RESET_BEFORE_THE_RESPONSE -> {}
        }
        readFor(3, LENGTH);

        assertThat(exchange.hasEnded()).isTrue();
        assertThat(body.refCnt()).isZero();
    }

    private static String windowUpdate(int stream, int bytes) {
        return TestConnection.frame(
                Http2FrameTypes.WINDOW_UPDATE, 0, stream, TestConnection.int32(bytes));
    }

    private CallMemory respondBeforeOwnWaiter(String windows) {
        HttpExchange exchange = request(PREFACE + GET_ON_STREAM_1 + windows);
        CallMemory memory = exchange.memory();
        memory.response().forceResize(LENGTH);
        Future<?> _ = respond(exchange);
        var waiter = memory.client().newReservation(MemoryKind.RESPONSES);
        assertThat(waiter.resizeOrWait(account.totalBytes(), () -> {})).isFalse();
        return memory;
    }

    @Test
    void competingStreamsDoNotSplitASmallWindow() {
        StringBuilder calls = new StringBuilder(PREFACE);
        for (int stream = 1; stream < 16; stream += 2) {
            calls.append(TestConnection.call(stream));
        }
        var _ = request(calls.toString());
        for (HttpExchange exchange : exchanges) {
            Future<?> _ = respond(exchange);
        }
        readFor(1, LENGTH);
        received.setLength(0);

        client.writeInbound(Unpooled.copiedBuffer(windowUpdate(0, 4096), ISO_8859_1));
        readFor(1, LENGTH);

        assertThat(received.length()).isEqualTo(Http2CodecUtil.FRAME_HEADER_LENGTH + 4096);
    }

    @Test
    void streamThatPinsHistoryMayNotPause() {
        record Pin(long bytes, boolean isContended, boolean pinsHistory)
                implements CallMemory.SharedHoldings {}
        HttpExchange exchange = request(PREFACE + GET_ON_STREAM_1);
        exchange.allowPauses();
        exchange.memory().setSharedHoldings(new Pin(0, false, true));
        Future<?> written = respond(exchange);
        readFor(Transfer.IDLE_SECONDS_MAX, LENGTH);
        assertThat(written.isDone()).isFalse();
        readFor(3, LENGTH);
        assertThat(received).endsWith(RESET_WITH_INTERNAL_ERROR);
    }

    @Test
    void pausedStreamIsResetAloneWhenAnotherCallWaits() {
        HttpExchange exchange = request(PREFACE + GET_ON_STREAM_1);
        exchange.allowPauses();
        Future<?> written = respond(exchange);
        readFor(ResponseOutput.STREAM_IDLE_SECONDS_MAX / 2, LENGTH);
        assertThat(written.isDone()).isFalse();
        makeAnotherCallWait();
        readFor(10, LENGTH);
        assertThat(received).endsWith(RESET_WITH_INTERNAL_ERROR);
        assertThat(account.waiterCount(MemoryKind.RESPONSES)).isZero();
        assertThat(client.isOpen()).isTrue();
    }
}
