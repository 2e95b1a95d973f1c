package io.jangada.frontend.http;

import static io.jangada.frontend.http.TestConnection.GET_ROOT;
import static io.jangada.frontend.http.TestConnection.PING;
import static io.jangada.frontend.http.TestConnection.PREFACE;
import static io.jangada.frontend.http.TestConnection.call;
import static io.jangada.frontend.http.TestConnection.frame;
import static io.jangada.frontend.http.TestConnection.int32;
import static io.jangada.frontend.http.TestConnection.reset;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.http.codec.ConnectionLimits;
import io.jangada.testing.frontend.TestHttpServer;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

final class Http2GuardsTest {
    private static final int MANY = 12_000;
    private static final int STREAMS_MAX = 200;

    private final List<HttpExchange> exchanges = new ArrayList<>();
    private HttpHandler handler = _ -> {};
    private final TestConnection client =
            new TestConnection(
                    new HttpServer(
                            new HttpServer.Settings(
                                    1, STREAMS_MAX, Duration.ZERO, ConnectionSteering.NONE),
                            new ConnectionTable(TestHttpServer.newAccount()),
                            exchange -> {
                                exchanges.add(exchange);
                                handler.handle(exchange);
                            },
                            RefusalListener.NONE,
                            new BlockingExecutor()));

    /** Stream 1 stands for the client's other work. */
    @BeforeEach
    void openFirstStream() {
        client.send(PREFACE + frame(Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0, "") + open(1, ""));
    }

    private static String open(int stream, String moreHeaders) {
        return frame(
                Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream, GET_ROOT + moreHeaders);
    }

    private static String data(int stream, String bytes) {
        return frame(Http2FrameTypes.DATA, 0, stream, bytes);
    }

    private static String cancel(int stream) {
        return reset(stream, Http2Error.CANCEL);
    }

    /** Sends each step in one read for a hundred new streams, and then goes on to the next ones. */
    private void sendMany(List<IntFunction<String>> steps) {
        for (int first = 1; first < MANY; first += 100) {
            for (IntFunction<String> step : steps) {
                client.send(
                        IntStream.range(first, first + 100)
                                .map(n -> 2 * n + 1)
                                .mapToObj(step)
                                .collect(Collectors.joining()));
            }
        }
    }

    private void assertOtherWorkGoesOn() {
        client.passSeconds(1);
        client.send(PING);
        assertThat(client.received()).endsWith("12345678");
        assertThat(client.isKept()).isTrue();
        assertThat(exchanges.getFirst().hasEnded()).isFalse();
    }

    static List<Named<IntFunction<String>>> floods() {
        return List.of(
                Named.of("rapid resets", id -> call(id) + cancel(id)),
                Named.of(
                        "provoked resets",
                        id -> call(id) + frame(Http2FrameTypes.WINDOW_UPDATE, 0, id, int32(0))),
                Named.of("pings", _ -> PING),
                Named.of("settings", _ -> frame(Http2FrameTypes.SETTINGS, 0, 0, "")),
                Named.of("empty data", _ -> data(1, "")),
                Named.of("unknown frames", _ -> frame(0x70, 0, 0, "")));
    }

    @ParameterizedTest
    @MethodSource("floods")
    void cutsOffAFlood(IntFunction<String> frames) {
        sendMany(List.of(frames));
        assertThat(client.isKept()).isFalse();
        assertThat(client.received()).endsWith(int32((int) Http2Error.ENHANCE_YOUR_CALM.code()));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 16_000})
    void cutsOffEndlessHeaders(int fragmentBytes) {
        client.send(frame(Http2FrameTypes.HEADERS, 0, 3, GET_ROOT));
        client.send(
                frame(Http2FrameTypes.CONTINUATION, 0, 3, "x".repeat(fragmentBytes)).repeat(70));
        assertThat(client.isKept()).isFalse();
    }

    @Test
    void clientMayCancelEveryCall() {
        sendMany(List.of(TestConnection::call, Http2GuardsTest::cancel));
        assertThat(exchanges).hasSizeGreaterThan(MANY);
        assertOtherWorkGoesOn();
    }

    @Test
    void callsMayTimeOutWhileTheMemberPausesReading() {
        handler = HttpExchange::markShed;
        sendMany(List.of(id -> call(id) + cancel(id)));
        assertOtherWorkGoesOn();
    }

    @Test
    void clientMayPingAfterEveryResponse() {
        HttpExchange watch = exchanges.getFirst();
        watch.writeHeaders(new DefaultHttp2Headers().status("200"), false);
        for (int i = 0; i < MANY; i++) {
            var _ = watch.writeData(Unpooled.wrappedBuffer(new byte[1]), false);
            client.send(PING);
        }
        assertOtherWorkGoesOn();
    }

    @Test
    void framesOfAnEarlierWindowDoNotCount() {
        client.send(data(1, "").repeat(MANY / 2));
        client.passSeconds(ConnectionLimits.FLOOD_WINDOW_SECONDS);
        client.send(data(1, "").repeat(MANY / 2));
        assertOtherWorkGoesOn();
    }

    @Test
    void streamsBeyondTheLimitAreRefusedAlone() {
        sendMany(List.of(id -> open(id, "") + data(id, "x")));
        assertThat(exchanges).hasSize(STREAMS_MAX);
        assertThat(client.received()).contains(reset(MANY + 1, Http2Error.REFUSED_STREAM));
        assertOtherWorkGoesOn();
    }

    @Test
    void malformedHeadersFailOnlyTheirCall() {
        client.send(open(3, "\0\1A\1b") + data(3, "x"));
        assertThat(client.received()).contains(reset(3, Http2Error.PROTOCOL_ERROR));
        assertOtherWorkGoesOn();
    }

    /** Entry 8 of HPACK's static table is a status, and entry 2 a method. */
    @Test
    void misplacedPseudoHeadersFailOnlyTheirCall() {
        int last = Http2Flags.END_HEADERS | Http2Flags.END_STREAM;
        client.send(frame(Http2FrameTypes.HEADERS, last, 3, "\u0088"));
        client.send(open(5, "") + frame(Http2FrameTypes.HEADERS, last, 5, "\u0082"));
        client.send(open(7, "") + frame(Http2FrameTypes.HEADERS, last, 7, "\0\1a\1b"));
        client.send(frame(Http2FrameTypes.HEADERS, last, 9, "\0\2:a\1b"));

        assertThat(client.received())
                .contains(reset(3, Http2Error.PROTOCOL_ERROR))
                .contains(reset(5, Http2Error.PROTOCOL_ERROR))
                .doesNotContain(reset(7, Http2Error.PROTOCOL_ERROR))
                .contains(reset(9, Http2Error.PROTOCOL_ERROR));
        assertThat(exchanges).hasSize(3);
        assertOtherWorkGoesOn();
    }

    @Test
    void oversizedHeadersFailOnlyTheirCall() {
        String fields = ("\0\1a\100" + "x".repeat(64)).repeat(200);
        client.send(
                frame(Http2FrameTypes.HEADERS, 0, 3, GET_ROOT)
                        + frame(Http2FrameTypes.CONTINUATION, 0, 3, fields).repeat(10)
                        + frame(Http2FrameTypes.CONTINUATION, Http2Flags.END_HEADERS, 3, "")
                        + data(3, "x"));
        assertThat(client.received()).contains("431");
        client.send(open(5, fields));
        assertThat(exchanges).hasSize(2);
        assertOtherWorkGoesOn();
    }

    @Test
    void clientCannotEnlargeTheCompressionTable() {
        client.send(frame(Http2FrameTypes.SETTINGS, 0, 0, "\0\1" + int32(1 << 30)));
        Http2Handler http2 = client.pipeline().get(Http2Handler.class);
        assertThat(http2.encoder().configuration().headersConfiguration().maxHeaderTableSize())
                .isLessThanOrEqualTo(Http2CodecUtil.DEFAULT_HEADER_TABLE_SIZE);
    }

    /** Each response is a few bytes of a shared buffer, but keeps its call on the heap. */
    @Test
    void unreadShortResponsesStopTheReading() {
        var ok = ReadOnlyHttp2Headers.serverHeaders(false, HttpResponseStatus.OK.codeAsText());
        handler = exchange -> exchange.writeHeaders(ok, true);
        client.setSocketFull(true);
        for (int first = 1; first < 600; first += 100) {
            List<Integer> ids =
                    IntStream.range(first, first + 100).mapToObj(n -> 2 * n + 1).toList();
            client.send(ids.stream().map(TestConnection::call).collect(Collectors.joining()));
            client.send(ids.stream().map(Http2GuardsTest::cancel).collect(Collectors.joining()));
        }
        assertThat(client.config().isAutoRead()).isFalse();

        client.setSocketFull(false);
        assertThat(client.config().isAutoRead()).isTrue();
    }
}
