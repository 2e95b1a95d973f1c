package io.jangada.server.support;

import com.google.protobuf.Empty;
import com.google.protobuf.MessageLite;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2Headers;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Calls by method name, without the retries and timers of a client library. */
public final class RawCalls {
    private static final long TIMEOUT_SECONDS = 60;

    private RawCalls() {}

    /** Sends one request, and completes with the status of the call. */
    public static CompletableFuture<Status> grpc(
            Channel channel, String method, Metadata metadata, MessageLite request) {
        MethodDescriptor.Marshaller<MessageLite> any =
                ProtoLiteUtils.marshaller(Empty.getDefaultInstance());
        ClientCall<MessageLite, MessageLite> call =
                channel.newCall(
                        MethodDescriptor.newBuilder(any, any)
                                .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                                .setFullMethodName(method)
                                .build(),
                        CallOptions.DEFAULT);
        CompletableFuture<Status> end = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                },
                metadata);
        call.request(Integer.MAX_VALUE);
        call.sendMessage(request);
        call.halfClose();
        return end.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Sends a {@code grpc-timeout} that only the server enforces, and completes with the status
     * code.
     */
    public static CompletableFuture<Status.Code> withTimeout(
            RawHttp2Client connection,
            MethodDescriptor<?, ?> method,
            String timeout,
            MessageLite request) {
        Http2Headers headers =
                new DefaultHttp2Headers()
                        .method("POST")
                        .scheme("http")
                        .authority("127.0.0.1")
                        .path("/" + method.getFullMethodName())
                        .add("content-type", "application/grpc")
                        .add("te", "trailers")
                        .add("grpc-timeout", timeout);
        byte[] message = request.toByteArray();
        ByteBuffer framed = ByteBuffer.allocate(1 + Integer.BYTES + message.length);
        framed.put((byte) 0).putInt(message.length).put(message);
        boolean last = method.getType().clientSendsOneMessage();
        return connection
                .send(
                        List.of(
                                new DefaultHttp2HeadersFrame(headers),
                                RawHttp2Client.data(framed.array(), last, 0)))
                .thenApply(response ->
                        Status.fromCodeValue(response.headers().getInt("grpc-status", -1))
                                .getCode())
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** Posts to the JSON gateway; {@code headers} alternates names and values. */
    public static HttpResponse<String> json(
            TestMember member, String path, String body, String... headers) throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + member.address().getPort() + path))
                        .POST(HttpRequest.BodyPublishers.ofString(body));
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        try {
            return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } finally {
            http.shutdownNow();
        }
    }
}
