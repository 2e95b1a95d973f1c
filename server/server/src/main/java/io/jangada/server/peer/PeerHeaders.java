package io.jangada.server.peer;

import io.grpc.InternalMetadata;
import io.grpc.InternalStatus;
import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.raft.Bytes;
import io.jangada.transport.internal.codec.Headers;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;

import java.util.Base64;
import java.util.Map;

/**
 * Converts between the headers and status of a peer's stream, and HTTP/2 headers. Unlike a client,
 * a peer uses binary headers, and parses the whole description of a status.
 */
final class PeerHeaders {
    private static final String CONTENT_TYPE = "content-type";
    private static final String GRPC = "application/grpc";
    private static final String STATUS = "grpc-status";
    private static final String MESSAGE = "grpc-message";

    private PeerHeaders() {}

    static Http2Headers request(boolean tls, String authority, String method, Headers headers) {
        return add(
                headers,
                new DefaultHttp2Headers()
                        .authority(authority)
                        .path("/" + method)
                        .method("POST")
                        .scheme(tls ? "https" : "http")
                        .add(CONTENT_TYPE, GRPC)
                        .add("te", "trailers"));
    }

    static Http2Headers response() {
        return new DefaultHttp2Headers().status("200").add(CONTENT_TYPE, GRPC);
    }

    /** Without earlier headers, the trailers are the whole response. */
    static Http2Headers trailers(Status status, Headers trailers, boolean headersSent) {
        Http2Headers all = add(trailers, headersSent ? new DefaultHttp2Headers() : response());
        all.addInt(STATUS, status.getCode().value());
        if (status.getDescription() != null) {
            Metadata escaped = new Metadata();
            escaped.put(InternalStatus.MESSAGE_KEY, status.getDescription());
            all.add(MESSAGE, new AsciiString(InternalMetadata.serialize(escaped)[1]));
        }
        return all;
    }

    static Status status(Http2Headers trailers) {
        Integer code = trailers.getInt(STATUS);
        if (code == null) {
            return Status.UNKNOWN.withDescription("the response has no gRPC status");
        }
        CharSequence message = trailers.get(MESSAGE);
        Metadata escaped =
                message == null
                        ? new Metadata()
                        : InternalMetadata.newMetadata(toArray(MESSAGE), toArray(message));
        return Status.fromCodeValue(code).withDescription(escaped.get(InternalStatus.MESSAGE_KEY));
    }

    static boolean isGrpcRequest(Http2Headers headers) {
        return AsciiString.contentEquals("POST", headers.method()) && hasGrpcContent(headers);
    }

    static boolean isGrpcResponse(Http2Headers headers) {
        return AsciiString.contentEquals("200", headers.status()) && hasGrpcContent(headers);
    }

    private static boolean hasGrpcContent(Http2Headers headers) {
        return String.valueOf(headers.get(CONTENT_TYPE)).startsWith(GRPC);
    }

    /**
     * @throws StatusRuntimeException if a binary value is not Base64
     */
    static Headers parse(Http2Headers received) {
        Headers headers = new Headers();
        for (Map.Entry<CharSequence, CharSequence> header : received) {
            String name = header.getKey().toString();
            if (Headers.isPeerHeader(name)) {
                byte[] value = toArray(header.getValue());
                headers.put(name, Bytes.owned(Headers.isBinary(name) ? decode(value) : value));
            }
        }
        return headers;
    }

    private static byte[] toArray(CharSequence text) {
        return AsciiString.of(text).toByteArray();
    }

    private static byte[] decode(byte[] base64) {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException malformed) {
            throw Status.INTERNAL
                    .withDescription("a binary header is not Base64")
                    .asRuntimeException();
        }
    }

    private static Http2Headers add(Headers headers, Http2Headers target) {
        Base64.Encoder base64 = Base64.getEncoder().withoutPadding();
        headers.forEach((name, value) ->
                target.add(
                        name,
                        Headers.isBinary(name)
                                ? base64.encodeToString(value.toArray())
                                : value.text()));
        return target;
    }
}
