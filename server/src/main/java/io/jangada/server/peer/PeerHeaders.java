package io.jangada.server.peer;

import io.grpc.Deadline;
import io.grpc.InternalMetadata;
import io.grpc.InternalStatus;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Converts between the metadata and status of a peer's call, and HTTP/2 headers. Unlike a client, a
 * peer uses binary keys, and parses the whole description of a status.
 */
final class PeerHeaders {
    private static final String CONTENT_TYPE = "content-type";
    private static final String GRPC = "application/grpc";

    /** The header allows eight digits. */
    private static final long TIMEOUT_MILLIS_MAX = 99_999_999;

    private PeerHeaders() {}

    static Http2Headers request(
            boolean tls,
            String authority,
            String method,
            @Nullable Deadline deadline,
            Metadata metadata) {
        Http2Headers headers =
                new DefaultHttp2Headers()
                        .authority(authority)
                        .path("/" + method)
                        .method("POST")
                        .scheme(tls ? "https" : "http")
                        .add(CONTENT_TYPE, GRPC)
                        .add("te", "trailers");
        if (deadline != null) {
            long millis = deadline.timeRemaining(TimeUnit.MILLISECONDS) + 1;
            headers.add("grpc-timeout", Math.clamp(millis, 1, TIMEOUT_MILLIS_MAX) + "m");
        }
        return add(headers, metadata);
    }

    static Http2Headers response(Metadata metadata) {
        return add(new DefaultHttp2Headers().status("200").add(CONTENT_TYPE, GRPC), metadata);
    }

    /** Without earlier headers, the trailers are the whole response. */
    static Http2Headers trailers(Status status, Metadata metadata, boolean headersSent) {
        Metadata all = new Metadata();
        all.merge(metadata);
        all.put(InternalStatus.CODE_KEY, status);
        if (status.getDescription() != null) {
            all.put(InternalStatus.MESSAGE_KEY, status.getDescription());
        }
        return headersSent ? add(new DefaultHttp2Headers(), all) : response(all);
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

    static Status status(Metadata trailers) {
        Status status = trailers.get(InternalStatus.CODE_KEY);
        return status == null
                ? Status.UNKNOWN.withDescription("the response has no gRPC status")
                : status.withDescription(trailers.get(InternalStatus.MESSAGE_KEY));
    }

    /**
     * @throws StatusRuntimeException if a binary value is not Base64
     */
    static Metadata toMetadata(Http2Headers headers) {
        List<byte[]> fields = new ArrayList<>();
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            AsciiString name = AsciiString.of(header.getKey());
            if (!name.startsWith(":")) {
                byte[] value = AsciiString.of(header.getValue()).toByteArray();
                fields.add(name.toByteArray());
                fields.add(isBinary(name) ? decode(value) : value);
            }
        }
        return InternalMetadata.newMetadata(fields.toArray(byte[][]::new));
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

    private static Http2Headers add(Http2Headers headers, Metadata metadata) {
        byte[][] fields = InternalMetadata.serialize(metadata);
        for (int i = 0; i < 2 * InternalMetadata.headerCount(metadata); i += 2) {
            AsciiString name = new AsciiString(fields[i]);
            byte[] value = fields[i + 1];
            headers.add(
                    name,
                    new AsciiString(
                            isBinary(name)
                                    ? Base64.getEncoder().withoutPadding().encode(value)
                                    : value));
        }
        return headers;
    }

    private static boolean isBinary(AsciiString name) {
        return name.endsWith(Metadata.BINARY_HEADER_SUFFIX);
    }
}
