package io.jangada.frontend.http;

import static io.jangada.frontend.http.TestConnection.PREFACE;
import static io.jangada.frontend.http.TestConnection.frame;
import static io.jangada.frontend.http.TestConnection.int32;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;

import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.frontend.admission.AdmissionController;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.grpc.GrpcHandler;
import io.jangada.testing.frontend.TestHttpServer;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Requests of one gRPC stream, in frames that end anywhere. */
final class PipelinedRequestsTest implements StreamObserver<WatchRequest> {
    private static final String EMPTY_MESSAGE = "\0".repeat(5);

    private static final int BYTES_MAX = 200_000;

    private final List<String> steps = new ArrayList<>();
    private final List<WatchRequest> received = new ArrayList<>();
    private final TestConnection client = openStream();

    private TestConnection openStream() {
        ServiceMethod watch = ServiceMethod.ofStream(WatchGrpc.getWatchMethod(), _ -> this);
        var handler =
                new GrpcHandler(
                        List.of(watch), BYTES_MAX, new AdmissionController(() -> false), _ -> {});
        var settings = new HttpServer.Settings(2, 100, Duration.ZERO, ConnectionSteering.NONE);
        var connections = new ConnectionTable(TestHttpServer.newAccount());
        var opened =
                new TestConnection(
                        new HttpServer(
                                settings,
                                connections,
                                handler,
                                RefusalListener.NONE,
                                new BlockingExecutor()));
        String postOverHttp = "\u0083\u0086";
        String headers =
                postOverHttp
                        + header(":path", "/etcdserverpb.Watch/Watch")
                        + header("content-type", "application/grpc");
        opened.send(PREFACE + frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, 1, headers));

        return opened;
    }

    @AfterEach
    void close() {
        var _ = client.close();
    }

    /** A flush is a task too, so their responses share one write to the socket. */
    @Test
    void reachTheServiceBeforeAnyTaskThatTheyCause() {
        client.send(frame(Http2FrameTypes.DATA, 0, 1, EMPTY_MESSAGE.repeat(3)));

        assertThat(steps).containsExactly("request", "request", "request", "task", "task", "task");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 70, 16_384})
    void areFoundWhereverTheFramesEnd(int frameBytesMax) {
        Random random = new Random(frameBytesMax);
        List<WatchRequest> sent = new ArrayList<>();
        StringBuilder body = new StringBuilder(EMPTY_MESSAGE);
        sent.add(WatchRequest.getDefaultInstance());
        int overhead = 8;
        for (int size :
                new int[] {1, 300, 0, frameBytesMax < 10 ? 3000 : BYTES_MAX - overhead, 0}) {
            byte[] key = new byte[size];
            random.nextBytes(key);
            var create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFrom(key));
            sent.add(WatchRequest.newBuilder().setCreateRequest(create).build());
            String message = sent.getLast().toByteString().toString(ISO_8859_1);
            body.append('\0').append(int32(message.length())).append(message);
        }
        for (int at = 0; at < body.length(); ) {
            int end = Math.min(body.length(), at + 1 + random.nextInt(frameBytesMax));
            client.send(frame(Http2FrameTypes.DATA, 0, 1, body.substring(at, end)));
            at = end;
        }
        assertThat(received).containsExactlyElementsOf(sent);
    }

    @ParameterizedTest
    @ValueSource(longs = {BYTES_MAX + 1, 0xffff_ffffL})
    void longOneIsRejectedAtItsPrefix(long length) {
        client.send(frame(Http2FrameTypes.DATA, 0, 1, "\0" + int32((int) length)));
        assertThat(client.received())
                .contains("larger than max (" + length + " vs. " + BYTES_MAX + ")");
    }

    /** Encodes a short header as a literal of HPACK. */
    private static String header(String name, String value) {
        return "\0" + (char) name.length() + name + (char) value.length() + value;
    }

    @Override
    public void onNext(WatchRequest request) {
        received.add(request);
        steps.add("request");
        CallContext.current().execute(() -> steps.add("task"));
    }

    @Override
    public void onError(Throwable cause) {}

    @Override
    public void onCompleted() {}
}
