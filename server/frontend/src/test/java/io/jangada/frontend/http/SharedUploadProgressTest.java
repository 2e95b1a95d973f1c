package io.jangada.frontend.http;

import static io.jangada.frontend.http.TestConnection.GET_ROOT;
import static io.jangada.frontend.http.TestConnection.PREFACE;
import static io.jangada.frontend.http.TestConnection.frame;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.testing.frontend.TestHttpServer;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Two uploads on one connection, whose client sends the first while another call waits. */
final class SharedUploadProgressTest {
    private final MemoryAccount account = TestHttpServer.newAccount();
    private final List<HttpExchange> exchanges = new ArrayList<>();
    private final TestConnection client =
            new TestConnection(
                    new HttpServer(
                            new HttpServer.Settings(2, 100, Duration.ZERO, ConnectionSteering.NONE),
                            new ConnectionTable(account),
                            exchanges::add,
                            RefusalListener.NONE,
                            new BlockingExecutor()));

    @BeforeEach
    void startUploads() {
        client.send(PREFACE);
        for (int stream : List.of(1, 3)) {
            client.send(frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream, GET_ROOT));
            assertThat(exchanges.getLast().memory().reserveUpload(1 << 20, _ -> {})).isTrue();
        }
        assertThat(
                        account.newClient()
                                .newReservation(MemoryKind.UPLOADS)
                                .resizeOrWait(account.totalBytes(), () -> {}))
                .isFalse();
    }

    private void sendFor(int seconds, int framesPerSecond) {
        for (int i = 0; i < seconds; i++) {
            client.send(
                    frame(Http2FrameTypes.DATA, 0, 1, "x".repeat(13_000)).repeat(framesPerSecond));
            client.send(frame(Http2FrameTypes.DATA, 0, 3, "x"));
            client.passSeconds(1);
        }
    }

    @Test
    void uploadMayWaitBehindAnotherForALimitedTime() {
        sendFor(Transfer.IDLE_SECONDS_MAX - 1, 2);
        assertThat(exchanges).noneMatch(HttpExchange::hasEnded);
        sendFor(3, 2);
        assertThat(exchanges).map(HttpExchange::hasEnded).containsExactly(false, true);
    }

    @Test
    void connectionMustSendEnoughForAllOfItsUploads() {
        sendFor(Transfer.STEP_SECONDS_MAX + 2, 1);
        assertThat(exchanges).map(HttpExchange::hasEnded).containsExactly(false, true);
    }
}
