package io.jangada.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.server.support.RawHttp2Client;
import io.jangada.server.support.TestMember;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2StreamFrame;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Sends a unary call in each way that HTTP/2 allows, and in ways that gRPC does not. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class GrpcFramingTest {
    /** Nearly fills an HTTP/2 frame. */
    private static final ByteString KEY = ByteString.copyFrom(new byte[15_000]);

    private static final byte[] GET = message(RangeRequest.newBuilder().setKey(KEY));
    private static final byte[] NOTHING = {};

    /** So many requests of each shape together exceed the connection's window of 4 MiB. */
    private static final int ROUNDS = 15;

    private TestMember member;

    enum Shape {
        WHOLE("0"),
        ENDED_LATER("0"),
        PADDED("0"),
        WITH_METADATA("0"),
        WITHOUT_A_KEY("3"),
        FUTURE_REVISION("11"),
        SCAN("0"),
        IN_TWO_PIECES("0"),
        SPLIT_IN_THE_PREFIX("0"),
        ENDED_BY_TRAILERS("0"),
        INVALID_METADATA("0"),
        TWO_MESSAGES("13"),
        TWO_IN_A_FRAME("13"),
        NO_MESSAGE("13"),
        HEADERS_ALONE("13"),
        TRAILERS_ALONE("13"),
        TRUNCATED("13"),
        TOO_LONG("8"),
        UNKNOWN_FLAG("13"),
        NO_PROTOBUF("13"),
        NESTED_TEN_THOUSAND_DEEP("13"),
        FALSELY_MARKED_COMPRESSED("13"),
        NO_GZIP("13"),
        UNKNOWN_ENCODING("12"),
        UNKNOWN_ENCODING_IN_USE("12"),
        UNKNOWN_METHOD("12"),
        OTHER_SUBTYPE("0"),
        TYPE_WITH_PARAMETER("0"),
        NO_GRPC("415"),
        NO_POST("405");

        /** The expected gRPC status, or the HTTP status if the request is not gRPC. */
        final String code;

        Shape(String code) {
            this.code = code;
        }
    }

    private static List<Http2StreamFrame> frames(Shape shape) {
        RangeRequest.Builder range = RangeRequest.newBuilder().setKey(KEY);
        int half = GET.length / 2;
        return switch (shape) {
            case WHOLE -> whole(headers(), GET);
            case ENDED_LATER -> List.of(begin(), more(GET), last(NOTHING));
            case PADDED ->
                    List.of(
                            begin(),
                            RawHttp2Client.data(GET, false, 200),
                            RawHttp2Client.data(NOTHING, true, 9));
            case WITH_METADATA -> whole(headers().add("a", "b").add("trace-bin", "AA"), GET);
            case WITHOUT_A_KEY -> whole(headers(), message(range.clearKey()));
            case FUTURE_REVISION -> whole(headers(), message(range.setRevision(99)));
            case SCAN -> whole(headers(), message(range.setRangeEnd(KEY.substring(0, 1))));
            case IN_TWO_PIECES ->
                    List.of(
                            begin(),
                            more(Arrays.copyOf(GET, half)),
                            last(Arrays.copyOfRange(GET, half, GET.length)));
            case SPLIT_IN_THE_PREFIX ->
                    List.of(
                            begin(),
                            more(Arrays.copyOf(GET, 3)),
                            last(Arrays.copyOfRange(GET, 3, GET.length)));
            case TOO_LONG -> List.of(begin(), more(changed(1, 0xff)), more(GET));
            case UNKNOWN_FLAG -> whole(headers(), changed(0, 2));
            case NO_GZIP -> whole(headers().add("grpc-encoding", "gzip"), changed(0, 1));
            case UNKNOWN_METHOD -> whole(headers().path("/etcdserverpb.KV/%52ange"), GET);
            case ENDED_BY_TRAILERS -> List.of(begin(), more(GET), trailers());
            case INVALID_METADATA -> whole(headers().add("a!", "b"), GET);
            case TWO_MESSAGES -> List.of(begin(), more(GET), last(GET));
            case TWO_IN_A_FRAME -> whole(headers(), new byte[10]);
            case NO_MESSAGE -> whole(headers(), NOTHING);
            case HEADERS_ALONE -> List.of(new DefaultHttp2HeadersFrame(headers(), true));
            case TRAILERS_ALONE -> List.of(begin(), trailers());
            case TRUNCATED -> whole(headers(), changed(3, 0x7f));
            case NO_PROTOBUF -> whole(headers(), changed(5, 0xff));
            case NESTED_TEN_THOUSAND_DEEP -> whole(headers(), nested());
            case FALSELY_MARKED_COMPRESSED -> whole(headers(), changed(0, 1));
            case UNKNOWN_ENCODING -> whole(headers().add("grpc-encoding", "none such"), GET);
            case UNKNOWN_ENCODING_IN_USE ->
                    whole(headers().add("grpc-encoding", "snappy"), changed(0, 1));
            case OTHER_SUBTYPE ->
                    whole(headers().set("content-type", "application/grpc+anything"), GET);
            case TYPE_WITH_PARAMETER ->
                    whole(headers().set("content-type", "application/grpc;anything"), GET);
            case NO_GRPC -> whole(headers().set("content-type", "text/plain"), GET);
            case NO_POST -> whole(headers().method("PUT"), GET);
        };
    }

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        member = TestMember.start(directory);
        var _ =
                KVGrpc.newBlockingStub(member.channel())
                        .put(PutRequest.newBuilder().setKey(KEY).build());
    }

    @AfterAll
    void stop() {
        member.close();
    }

    @ParameterizedTest
    @EnumSource
    void respondsWithTheStatus(Shape shape) {
        try (RawHttp2Client connection = new RawHttp2Client(member.address())) {
            RawHttp2Client.Response first = connection.call(frames(shape));
            Http2Headers headers = first.headers();
            assertThat(headers.get("grpc-status", headers.status())).hasToString(shape.code);
            assertThat(outcome(connection.call(frames(shape)))).isEqualTo(outcome(first));
        }
    }

    @Test
    void returnsTheFlowControlWindow() {
        Map<Shape, List<String>> first = new EnumMap<>(Shape.class);
        try (RawHttp2Client connection = new RawHttp2Client(member.address())) {
            for (int round = 0; round < ROUNDS; round++) {
                for (Shape shape : Shape.values()) {
                    List<String> outcome = outcome(connection.call(frames(shape)));
                    assertThat(outcome)
                            .as("%s", shape)
                            .isEqualTo(first.computeIfAbsent(shape, _ -> outcome));
                }
            }
        }
    }

    /** This happens when a member is paused until the deadlines of the calls have passed. */
    @Test
    void callsReadTogetherWithTheirResetLeaveTheConnectionOpen() {
        byte[] own =
                message(
                        RangeRequest.newBuilder()
                                .setKey(KEY.substring(0, 1))
                                .setSerializable(true));
        try (RawHttp2Client connection = new RawHttp2Client(member.address())) {
            connection.call(frames(Shape.WHOLE));
            connection.inOneWrite(() -> {
                for (int i = 0; i < 500; i++) {
                    Http2StreamFrame reset = new DefaultHttp2ResetFrame(Http2Error.CANCEL);
                    var _ = connection.send(List.of(begin(), last(own), reset));
                }
            });
            assertThat(connection.call(frames(Shape.WHOLE)).headers().get("grpc-status"))
                    .hasToString("0");
        }
    }

    private static List<String> outcome(RawHttp2Client.Response response) {
        Http2Headers headers = response.headers();
        return List.of(
                String.valueOf(headers.status()),
                String.valueOf(headers.get("grpc-status")),
                String.valueOf(headers.get("grpc-message")),
                response.body());
    }

    private static byte[] message(RangeRequest.Builder request) {
        byte[] bytes = request.build().toByteArray();
        return ByteBuffer.allocate(5 + bytes.length)
                .put((byte) 0)
                .putInt(bytes.length)
                .put(bytes)
                .array();
    }

    private static byte[] changed(int at, int to) {
        byte[] bytes = GET.clone();
        bytes[at] = (byte) to;
        return bytes;
    }

    /** Each byte opens a protobuf group inside the previous one. */
    private static byte[] nested() {
        byte[] bytes = GET.clone();
        Arrays.fill(bytes, 5, bytes.length, (byte) (15 << 3 | 3));
        return bytes;
    }

    private static Http2Headers headers() {
        return new DefaultHttp2Headers()
                .method("POST")
                .scheme("http")
                .authority("127.0.0.1")
                .path("/etcdserverpb.KV/Range")
                .add("content-type", "application/grpc")
                .add("te", "trailers");
    }

    private static List<Http2StreamFrame> whole(Http2Headers headers, byte[] bytes) {
        return List.of(new DefaultHttp2HeadersFrame(headers), last(bytes));
    }

    private static Http2StreamFrame begin() {
        return new DefaultHttp2HeadersFrame(headers());
    }

    private static Http2StreamFrame more(byte[] bytes) {
        return RawHttp2Client.data(bytes, false, 0);
    }

    private static Http2StreamFrame last(byte[] bytes) {
        return RawHttp2Client.data(bytes, true, 0);
    }

    private static Http2StreamFrame trailers() {
        return new DefaultHttp2HeadersFrame(new DefaultHttp2Headers().add("a", "b"), true);
    }
}
