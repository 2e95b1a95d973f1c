package io.jangada.frontend.http;

import static io.jangada.frontend.http.TestConnection.PREFACE;
import static io.jangada.frontend.http.TestConnection.frame;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.frontend.admission.AdmissionController;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.grpc.GrpcHandler;
import io.jangada.testing.frontend.TestHttpServer;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Requests of one gRPC stream that arrive together. */
final class PipelinedRequestsTest implements StreamObserver<WatchRequest> {
    private static final String EMPTY_MESSAGE = "\0".repeat(5);

    private final List<String> steps = new ArrayList<>();

    /** A flush is a task too, so their responses share one write to the socket. */
    @Test
    void reachTheServiceBeforeAnyTaskThatTheyCause() {
        ServiceMethod watch = ServiceMethod.ofStream(WatchGrpc.getWatchMethod(), _ -> this);
        var handler =
                new GrpcHandler(List.of(watch), 100, new AdmissionController(() -> false), _ -> {});
        var settings = new HttpServer.Settings(2, 100, Duration.ZERO, ConnectionSteering.NONE);
        var connections = new ConnectionTable(TestHttpServer.newAccount());
        var client =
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
        client.send(PREFACE + frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, 1, headers));

        client.send(frame(Http2FrameTypes.DATA, 0, 1, EMPTY_MESSAGE.repeat(3)));

        assertThat(steps).containsExactly("request", "request", "request", "task", "task", "task");
        var _ = client.close();
    }

    /** Encodes a short header as a literal of HPACK. */
    private static String header(String name, String value) {
        return "\0" + (char) name.length() + name + (char) value.length() + value;
    }

    @Override
    public void onNext(WatchRequest request) {
        steps.add("request");
        CallContext.current().execute(() -> steps.add("task"));
    }

    @Override
    public void onError(Throwable cause) {}

    @Override
    public void onCompleted() {}
}
