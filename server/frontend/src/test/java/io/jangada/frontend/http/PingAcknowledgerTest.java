package io.jangada.frontend.http;

import static io.jangada.frontend.http.TestConnection.PING;
import static io.jangada.frontend.http.TestConnection.PREFACE;
import static io.jangada.frontend.http.TestConnection.call;
import static io.jangada.frontend.http.TestConnection.frame;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.frontend.TestHttpServer;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

final class PingAcknowledgerTest {
    private static final String GO = "\2\4\20\20\11\16\7\7";
    private static final String JAVA = "\0\0\0\0\0\0\4\322";

    private final List<HttpExchange> exchanges = new ArrayList<>();
    private final TestConnection client =
            new TestConnection(
                    new HttpServer(
                            new HttpServer.Settings(1, 1, Duration.ZERO, ConnectionSteering.NONE),
                            new ConnectionTable(TestHttpServer.newAccount()),
                            exchanges::add,
                            RefusalListener.NONE,
                            new BlockingExecutor()));

    @BeforeEach
    void startResponse() {
        client.send(PREFACE + call(1));
        exchanges.getFirst().writeHeaders(new DefaultHttp2Headers().status("200"), false);
        respond(1);
    }

    private String respond(int bytes) {
        var _ = exchanges.getFirst().writeData(Unpooled.wrappedBuffer(new byte[bytes]), false);
        return client.received();
    }

    private static String ping(String payload) {
        return frame(Http2FrameTypes.PING, 0, 0, payload);
    }

    private static String ack(String payload) {
        return frame(Http2FrameTypes.PING, Http2Flags.ACK, 0, payload);
    }

    @ParameterizedTest
    @ValueSource(strings = {GO, JAVA})
    void delaysBandwidthPingDuringShortResponses(String payload) {
        client.send(ping(payload));
        assertThat(respond(100)).doesNotContain(ack(payload));
        client.advanceTimeBy(PingAcknowledger.DELAY_MILLIS, TimeUnit.MILLISECONDS);
        assertThat(client.received()).isEqualTo(ack(payload));
    }

    @Test
    void acknowledgesKeepAliveAtOnce() {
        client.send(ping(GO) + PING);
        assertThat(client.received()).isEqualTo(ack("12345678"));
    }

    @Test
    void acknowledgesAtOnceAfterLongResponseAndThenDelaysAgain() {
        respond(PingAcknowledger.UNMEASURED_BYTES_MAX);
        client.send(ping(GO));
        assertThat(client.received()).isEqualTo(ack(GO));
        client.send(ping(GO));
        assertThat(client.received()).isEmpty();
    }

    @Test
    void longResponseEndsTheDelay() {
        client.send(ping(GO));
        String sent = respond(PingAcknowledger.UNMEASURED_BYTES_MAX) + respond(1);
        assertThat(sent).containsOnlyOnce(ack(GO));
        client.passSeconds(1);
        assertThat(client.received()).isEmpty();
    }

    @Test
    void delaysOnlyOnePingAndLosesNone() {
        client.send(ping(GO).repeat(3));
        assertThat(client.received()).isEqualTo(ack(GO).repeat(2));
        client.passSeconds(1);
        assertThat(client.received()).isEqualTo(ack(GO));
    }
}
