package io.jangada.frontend.http;

import static io.jangada.frontend.http.TestConnection.GET_ROOT;
import static io.jangada.frontend.http.TestConnection.PREFACE;
import static io.jangada.frontend.http.TestConnection.call;
import static io.jangada.frontend.http.TestConnection.frame;
import static io.jangada.frontend.http.TestConnection.int32;
import static io.jangada.frontend.http.TestConnection.reset;
import static io.netty.handler.codec.http2.Http2Flags.END_HEADERS;
import static io.netty.handler.codec.http2.Http2Flags.END_STREAM;
import static io.netty.handler.codec.http2.Http2FrameTypes.DATA;
import static io.netty.handler.codec.http2.Http2FrameTypes.HEADERS;
import static io.netty.handler.codec.http2.Http2FrameTypes.SETTINGS;
import static io.netty.handler.codec.http2.Http2FrameTypes.WINDOW_UPDATE;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.http.codec.TextFormat;
import io.jangada.testing.frontend.TestHttpServer;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Exchanges that bypass Netty's flow control, and that get their timers late. */
final class ShortCallTest {
    private static final int FRAME_BYTES = Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;

    private final List<HttpExchange> exchanges = new ArrayList<>();
    private final TestConnection client =
            new TestConnection(
                    new HttpServer(
                            new HttpServer.Settings(1, 100, Duration.ZERO, ConnectionSteering.NONE),
                            new ConnectionTable(TestHttpServer.newAccount()),
                            exchanges::add,
                            RefusalListener.NONE,
                            new BlockingExecutor()));

    @BeforeEach
    void openFirstCall() {
        client.send(PREFACE + call(1));
        var _ = client.received();
    }

    private boolean tryRespond(int bytes) {
        return ((Http2Exchange) exchanges.getLast())
                .tryWriteShortResponse(new TextFormat(), "x".repeat(bytes), bytes);
    }

    @Test
    void exchangeEndsWhenTheSocketHasTakenItsThreeFrames() {
        assertThat(tryRespond(2)).isTrue();
        assertThat(exchanges.getFirst().hasEnded()).isFalse();

        assertThat(client.received())
                .isEqualTo(
                        frame(HEADERS, END_HEADERS, 1, TextFormat.HEADERS)
                                + frame(DATA, 0, 1, "xx")
                                + frame(HEADERS, END_HEADERS | END_STREAM, 1, TextFormat.TRAILERS));
        assertThat(exchanges.getFirst().hasEnded()).isTrue();
    }

    @Test
    void responsesUseUpTheWindowOfTheConnection() {
        assertThat(tryRespond(FRAME_BYTES + 1)).isFalse();
        for (int stream = 3; stream <= 7; stream += 2) {
            assertThat(tryRespond(FRAME_BYTES)).isTrue();
            client.send(call(stream));
        }
        assertThat(tryRespond(FRAME_BYTES)).isFalse();
        client.send(frame(WINDOW_UPDATE, 0, 0, int32(1)));
        assertThat(tryRespond(FRAME_BYTES)).isTrue();
    }

    @Test
    void responseMustFitTheWindowOfItsStream() {
        client.send(frame(SETTINGS, 0, 0, "\0\4" + int32(10)));
        assertThat(tryRespond(11)).isFalse();
        assertThat(tryRespond(10)).isTrue();
    }

    @Test
    void constantHeadersWaitUntilASmallerTableIsAnnounced() {
        client.send(frame(SETTINGS, 0, 0, "\0\1" + int32(0)));
        assertThat(tryRespond(1)).isFalse();
        exchanges.getFirst().writeHeaders(new DefaultHttp2Headers().status("200"), true);
        client.send(call(3));
        assertThat(tryRespond(1)).isTrue();
    }

    @Test
    void fullSocketTakesNoFurtherResponses() {
        client.send(frame(WINDOW_UPDATE, 0, 0, int32(1 << 30)));
        client.setSocketFull(true);
        for (int stream = 3; stream < 20 && tryRespond(FRAME_BYTES); stream += 2) {
            client.send(call(stream));
        }
        assertThat(exchanges).hasSize(5);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void unreadResponseLosesItsCall(int secondsBeforeTheResponse) {
        client.passSeconds(secondsBeforeTheResponse);
        client.setSocketFull(true);
        assertThat(tryRespond(1)).isTrue();
        client.passSeconds(ResponseOutput.IDLE_SECONDS_MAX);
        assertThat(exchanges.getFirst().hasEnded()).isFalse();
        client.passSeconds(2 + Transfer.STEP_SECONDS_MAX);
        assertThat(exchanges.getFirst().hasEnded()).isTrue();
    }

    @Test
    void clientThatIsStillSendingIsToldToStop() {
        client.send(frame(HEADERS, END_HEADERS, 3, GET_ROOT));
        assertThat(tryRespond(1)).isTrue();
        assertThat(client.received()).endsWith(reset(3, Http2Error.NO_ERROR));
    }

    @Test
    void onlyExchangesThatOutlastTwoTicksAge() {
        client.send(call(3) + call(5) + call(7));
        client.send(reset(3, Http2Error.CANCEL) + reset(7, Http2Error.CANCEL));
        passOneTick();
        client.send(call(9));
        passOneTick();
        assertThat(exchanges)
                .map(HttpExchange::isYoung)
                .containsExactly(false, true, false, true, true);
        passOneTick();
        assertThat(exchanges.getLast().isYoung()).isFalse();
    }

    private void passOneTick() {
        client.advanceTimeBy(HttpExchange.YOUNG_MILLIS_MAX / 2, TimeUnit.MILLISECONDS);
        client.runPendingTasks();
    }

    @Test
    void partialFrameAfterWholeOnesLosesItsConnection() {
        client.send(call(3));
        client.send(call(5).substring(0, 10));
        client.passSeconds(Transfer.IDLE_SECONDS_MAX);
        assertThat(client.isKept()).isTrue();
        client.passSeconds(2);
        assertThat(client.isKept()).isFalse();
    }

    @Test
    void requestWhoseBodyNeverBeginsLosesItsCall() {
        client.send(frame(HEADERS, END_HEADERS, 3, GET_ROOT));
        client.passSeconds(Transfer.IDLE_SECONDS_MAX);
        assertThat(exchanges.getLast().hasEnded()).isFalse();
        client.passSeconds(2);
        assertThat(client.received()).endsWith(reset(3, Http2Error.INTERNAL_ERROR));
    }
}
