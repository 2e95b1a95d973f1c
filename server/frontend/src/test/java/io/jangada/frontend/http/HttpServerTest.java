package io.jangada.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.jangada.frontend.http.codec.ConnectionLimits;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.tls.SslHandlerFactory;
import io.jangada.testing.frontend.TestHttpServer;
import io.jangada.testing.tls.TestCertificates;
import io.jangada.tls.Identity;
import io.jangada.tls.Tls;
import io.jangada.tls.Trust;
import io.jangada.transport.netty.TlsHandlers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** Connections whose bytes and clock the test drives. */
final class HttpServerTest {
    /** The start of a TLS record of 512 bytes. */
    private static final String TLS_RECORD = "\26\3\1\2\0\1";

    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(4, 0, 0, "");
    private static final int HEADERS = 1;
    private static final int PING = 6;
    private static final int GO_AWAY = 7;
    private static final int KEEPALIVE_SECONDS = 60;

    private final List<HttpExchange> exchanges = new ArrayList<>();
    private HttpHandler handler = _ -> {};
    private final MemoryAccount account = TestHttpServer.newAccount();
    private final HttpServer server =
            new HttpServer(
                    new HttpServer.Settings(
                            2, 100, Duration.ofSeconds(KEEPALIVE_SECONDS), ConnectionSteering.NONE),
                    new ConnectionTable(account),
                    exchange -> {
                        exchanges.add(exchange);
                        handler.handle(exchange);
                    },
                    RefusalListener.NONE,
                    new BlockingExecutor());

    private EmbeddedChannel connect(@Nullable TlsHandlers tls) {
        EmbeddedChannel client = new EmbeddedChannel();
        client.freezeTime();
        server.accept(client, new HttpServer.Port(new InetSocketAddress(0), tls == null, tls));
        return client;
    }

    private static TlsHandlers tls(Path folder, boolean mutual) throws IOException {
        TestCertificates files = new TestCertificates(folder).member("db");
        Identity identity = Identity.of(files.file("db.crt"), files.file("db.key"));
        return SslHandlerFactory.forClientPort(
                new Tls(identity, Trust.insecureTrustAll(), mutual, Tls.PROTOCOLS, List.of()));
    }

    private static void send(EmbeddedChannel client, String bytes) {
        client.writeInbound(Unpooled.copiedBuffer(bytes, ISO_8859_1));
    }

    private static String received(EmbeddedChannel client) {
        client.runPendingTasks();
        StringBuilder text = new StringBuilder();
        for (ByteBuf next = client.readOutbound(); next != null; next = client.readOutbound()) {
            text.append(next.toString(ISO_8859_1));
            next.release();
        }
        return text.toString();
    }

    private static void advance(EmbeddedChannel client, long millis) {
        client.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        client.runPendingTasks();
    }

    private static String get(String path) {
        return "GET " + path + " HTTP/1.1\r\nHost: a\r\n\r\n";
    }

    private static String frame(int type, int flags, int stream, String payload) {
        return "\0\0"
                + (char) payload.length()
                + (char) type
                + (char) flags
                + "\0\0\0"
                + (char) stream
                + payload;
    }

    /** A whole request for "/", from HPACK's static table. */
    private static String http2Get(int stream) {
        return frame(HEADERS, 5, stream, "\u0082\u0086\u0084");
    }

    private static String goAway(String lastStream) {
        return frame(GO_AWAY, 0, 0, lastStream + "\0\0\0\0");
    }

    @Test
    void closesConnectionThatDoesNotIdentifyItsProtocol() {
        EmbeddedChannel client = connect(null);
        send(client, "GET");
        advance(client, 9999);
        assertThat(client.isOpen()).isTrue();
        advance(client, 1);
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void keepsConnectionOpenAfterItsFirstBytes() {
        EmbeddedChannel client = connect(null);
        send(client, "GET /");
        advance(client, 20_000);
        assertThat(client.isOpen()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closesConnectionThatStallsInTheTlsHandshake(boolean mutual, @TempDir Path folder)
            throws Exception {
        EmbeddedChannel client = connect(tls(folder, mutual));
        send(client, TLS_RECORD);
        advance(client, 9999);
        assertThat(client.isOpen()).isTrue();
        advance(client, 1);
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void chargesTheEngineForAPartialHello(@TempDir Path folder) throws Exception {
        EmbeddedChannel client = connect(tls(folder, true));
        send(client, TLS_RECORD);
        assertThat(account.usedBytes(MemoryKind.CONNECTIONS))
                .isGreaterThan(
                        ConnectionMeter.SOCKET_BYTES
                                + ConnectionMeter.TLS_BYTES
                                + ConnectionMeter.HANDSHAKE_BYTES);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void chargesTheEngineAndAllPiecesOfTheHello(boolean mutual, @TempDir Path folder)
            throws Exception {
        SSLEngine caller = SSLContext.getDefault().createSSLEngine();
        caller.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(caller.getSession().getPacketBufferSize());
        int helloBytes = caller.wrap(ByteBuffer.allocate(0), hello).bytesProduced();
        EmbeddedChannel client = connect(tls(folder, mutual));

        client.writeInbound(Unpooled.copiedBuffer(hello.array(), 0, helloBytes - 1));
        client.writeInbound(Unpooled.copiedBuffer(hello.array(), helloBytes - 1, 1));

        long fixedBytes = ConnectionMeter.SOCKET_BYTES + ConnectionMeter.TLS_BYTES;
        assertThat(account.usedBytes(MemoryKind.CONNECTIONS))
                .isEqualTo(fixedBytes + ConnectionMeter.HANDSHAKE_BYTES + 3L * helloBytes);
        client.finishAndReleaseAll();
    }

    @Test
    void closesConnectionsBeyondTheLimit() {
        EmbeddedChannel first = connect(null);
        assertThat(connect(null).isOpen()).isTrue();
        assertThat(connect(null).isOpen()).isFalse();
        first.finish();
        assertThat(connect(null).isOpen()).isTrue();
    }

    @Test
    void servesPipelinedRequestsOneAtATime() {
        EmbeddedChannel client = connect(null);
        send(client, get("/a") + get("/b") + "\n".repeat(ConnectionLimits.PIPELINED_BYTES_MAX));
        assertThat(exchanges).extracting(HttpExchange::target).containsExactly("/a");
        assertThat(client.config().isAutoRead()).isFalse();

        exchanges.getFirst().respond(HttpResponseStatus.OK, HttpExchange.TEXT, "first");
        assertThat(received(client)).startsWith("HTTP/1.1 200 OK\r\n").endsWith("\r\n\r\nfirst");
        assertThat(exchanges).extracting(HttpExchange::target).containsExactly("/a", "/b");
        assertThat(client.config().isAutoRead()).isTrue();
    }

    @Test
    void skipsTheBodyOfARequestThatWasAnsweredEarly() {
        handler = exchange -> exchange.respond(HttpResponseStatus.NOT_FOUND);
        EmbeddedChannel client = connect(null);
        send(client, "POST /a HTTP/1.1\r\nContent-Length: 4\r\nExpect: 100-continue\r\n\r\n12");
        assertThat(received(client)).startsWith("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 404");
        send(client, "34" + get("/b"));
        assertThat(exchanges).extracting(HttpExchange::target).containsExactly("/a", "/b");
    }

    @Test
    void omitsTheBodyOfAResponseToHead() {
        handler = exchange -> exchange.respond(HttpResponseStatus.OK, HttpExchange.TEXT, "text");
        EmbeddedChannel client = connect(null);
        send(client, "HEAD / HTTP/1.1\r\n\r\n");
        assertThat(received(client)).endsWith("content-length: 4\r\n\r\n");
        assertThat(client.isOpen()).isTrue();
    }

    @Test
    void endsAStreamToAnHttp10ClientByClosing() {
        handler =
                exchange -> {
                    exchange.writeHeaders(new DefaultHttp2Headers().status("200"), false);
                    var _ = exchange.writeData(Unpooled.copiedBuffer("text", ISO_8859_1), true);
                };
        EmbeddedChannel client = connect(null);
        send(client, "GET / HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
        assertThat(received(client)).isEqualTo("HTTP/1.1 200 OK\r\nconnection: close\r\n\r\ntext");
        assertThat(client.isOpen()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"32768, 0, 1, 414", "0, 32768, 1, 431", "0, 0, x, 400"})
    void rejectsAMalformedRequestAndCloses(int path, int header, String length, int status) {
        EmbeddedChannel client = connect(null);
        send(
                client,
                "POST /%s HTTP/1.1\r\nA: %s\r\nContent-Length: %s\r\n\r\n"
                        .formatted("a".repeat(path), "a".repeat(header), length));
        assertThat(received(client)).startsWith("HTTP/1.1 " + status);
        assertThat(client.isOpen()).isFalse();
        assertThat(exchanges).isEmpty();
    }

    @Test
    void endsTheExchangeOfAClientThatLeaves() {
        EmbeddedChannel client = connect(null);
        send(client, get("/"));
        assertThat(exchanges.getFirst().hasEnded()).isFalse();
        client.finish();
        assertThat(exchanges.getFirst().hasEnded()).isTrue();
    }

    @Test
    void exceptionInAHandlerEndsOnlyItsOwnStream() {
        EmbeddedChannel client = connect(null);
        send(client, PREFACE + http2Get(1));
        handler =
                _ -> {
                    throw new IllegalStateException("on purpose");
                };
        send(client, http2Get(3));
        assertThat(exchanges).extracting(HttpExchange::hasEnded).containsExactly(false, true);
        assertThat(client.isOpen()).isTrue();
    }

    @Test
    void sendsTheResponsesOfOneEventLoopIterationInOneWrite() {
        EmbeddedChannel client = connect(null);
        AtomicInteger flushes = new AtomicInteger();
        send(client, PREFACE + http2Get(1) + http2Get(3) + http2Get(5));
        client.pipeline()
                .addFirst(
                        new ChannelDuplexHandler() {
                            // The test channel runs its tasks after a read, as a loop does.
                            @Override
                            public void channelRead(ChannelHandlerContext context, Object commit) {
                                exchanges.forEach(each -> each.respond(HttpResponseStatus.OK));
                            }

                            @Override
                            public void channelReadComplete(ChannelHandlerContext context) {}

                            @Override
                            public void flush(ChannelHandlerContext context) {
                                flushes.incrementAndGet();
                                context.flush();
                            }
                        });
        client.writeInbound("a batch is committed");
        assertThat(exchanges).hasSize(3).allMatch(HttpExchange::hasEnded);
        assertThat(flushes).hasValue(1);
    }

    @Test
    void stopsReadingFromAnHttp2ClientThatReadsNoHeaders() {
        handler =
                exchange ->
                        exchange.writeHeaders(
                                new DefaultHttp2Headers()
                                        .status("200")
                                        .add("a", "~".repeat(100_000)),
                                true);
        TestConnection client = new TestConnection(server);
        send(client, PREFACE);
        client.setSocketFull(true);
        AtomicInteger reads = new AtomicInteger();
        ChannelHandler readCounter =
                new ChannelOutboundHandlerAdapter() {
                    @Override
                    public void read(ChannelHandlerContext context) {
                        reads.incrementAndGet();
                    }
                };
        client.pipeline().addFirst(readCounter);
        send(client, http2Get(1) + http2Get(3));
        assertThat(reads.getAndSet(0)).isPositive();
        send(client, http2Get(5));
        assertThat(reads).hasValue(0);

        client.setSocketFull(false);
        assertThat(client.config().isAutoRead()).isTrue();
    }

    @Test
    void pausesReadingOnlyAfterARequestIsShed() {
        EmbeddedChannel client = connect(null);
        send(client, PREFACE + http2Get(1));
        assertThat(client.config().isAutoRead()).isTrue();

        handler = HttpExchange::markShed;
        send(client, http2Get(3));
        advance(client, ReadGate.PAUSE_MILLIS - 1);
        assertThat(client.config().isAutoRead()).isFalse();
        advance(client, 1);
        assertThat(client.config().isAutoRead()).isTrue();

        handler = _ -> {};
        send(client, http2Get(5));
        assertThat(client.config().isAutoRead()).isTrue();
    }

    @Test
    void doesNotPauseAfterALargeRead() {
        handler = HttpExchange::markShed;
        EmbeddedChannel client = connect(null);
        String ignored = frame(0xf0, 0, 0, "~".repeat(128));
        send(client, PREFACE + ignored.repeat(ReadGate.PAUSE_BYTES_MAX / 128) + http2Get(1));
        assertThat(exchanges).hasSize(1);
        assertThat(client.config().isAutoRead()).isTrue();

        send(client, http2Get(3));
        assertThat(client.config().isAutoRead()).isFalse();
    }

    @Test
    void endOfAPauseDoesNotResumeReadingFromAClientThatReadsNothing() {
        handler =
                exchange -> {
                    exchange.markShed();
                    exchange.writeHeaders(
                            new DefaultHttp2Headers().status("200").add("a", "~".repeat(100_000)),
                            true);
                };
        TestConnection client = new TestConnection(server);
        send(client, PREFACE);
        client.setSocketFull(true);
        send(client, http2Get(1) + http2Get(3) + http2Get(5));
        advance(client, ReadGate.PAUSE_MILLIS);
        assertThat(client.config().isAutoRead()).isFalse();
    }

    @Test
    void pingsASilentClientAndThenCloses() {
        EmbeddedChannel client = connect(null);
        send(client, PREFACE);
        var _ = received(client);
        advance(client, KEEPALIVE_SECONDS * 1000L);
        assertThat(received(client)).isEqualTo(frame(PING, 0, 0, "\0".repeat(8)));
        assertThat(client.isOpen()).isTrue();
        advance(client, KEEPALIVE_SECONDS * 1000L);
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void drainServesTheHttp2RequestsThatWereAlreadySent() {
        EmbeddedChannel client = connect(null);
        send(client, PREFACE);
        server.startDraining();
        assertThat(received(client)).endsWith(goAway("\u007f\u00ff\u00ff\u00ff"));
        send(client, http2Get(1));
        advance(client, ClientConnection.DRAIN_MILLIS);
        assertThat(received(client)).isEqualTo(goAway("\0\0\0\1"));
        assertThat(client.isOpen()).isTrue();

        exchanges.getFirst().respond(HttpResponseStatus.OK);
        assertThat(received(client)).endsWith("200 OK");
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void drainClosesAnHttp1ConnectionAfterItsResponse() {
        EmbeddedChannel client = connect(null);
        send(client, get("/"));
        server.startDraining();
        advance(client, ClientConnection.DRAIN_MILLIS);
        assertThat(client.isOpen()).isTrue();
        exchanges.getFirst().respond(HttpResponseStatus.OK);
        assertThat(received(client)).contains("connection: close");
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void drainClosesConnectionsThatHaveNoProtocolYet(@TempDir Path folder) throws Exception {
        EmbeddedChannel silent = connect(null);
        EmbeddedChannel handshaking = connect(tls(folder, false));
        send(handshaking, TLS_RECORD);
        server.startDraining();
        assertThat(List.of(silent, handshaking, connect(null))).noneMatch(EmbeddedChannel::isOpen);
    }
}
