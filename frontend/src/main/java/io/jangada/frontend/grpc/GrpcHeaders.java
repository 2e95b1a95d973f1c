package io.jangada.frontend.grpc;

import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.frontend.admission.ResponseErrors;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Converts between gRPC's metadata and status, and HTTP/2 headers. No service has binary keys. */
final class GrpcHeaders {
    static final AsciiString ENCODING = AsciiString.cached("grpc-encoding");
    static final AsciiString ACCEPT_ENCODING = AsciiString.cached("grpc-accept-encoding");

    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    private static final AsciiString MESSAGE = AsciiString.cached("grpc-message");
    private static final String CONTENT_TYPE = "application/grpc";

    private static final Http2Headers RESPONSE =
            ReadOnlyHttp2Headers.serverHeaders(
                    false,
                    HttpResponseStatus.OK.codeAsText(),
                    HttpHeaderNames.CONTENT_TYPE,
                    AsciiString.cached(CONTENT_TYPE));

    private static final Http2Headers OK =
            ReadOnlyHttp2Headers.trailers(false, STATUS, AsciiString.cached("0"));

    /** Headers that clients send with every call and no service reads. */
    private static final List<AsciiString> IGNORED =
            List.of(
                    HttpHeaderNames.CONTENT_TYPE,
                    HttpHeaderNames.TE,
                    HttpHeaderNames.USER_AGENT,
                    ACCEPT_ENCODING);

    /** The two arrays of an entry in gRPC's metadata, without their text. */
    private static final int METADATA_ENTRY_BYTES = 48;

    private GrpcHeaders() {}

    /** Every subtype, such as {@code application/grpc+json}, is served as protobuf. */
    static boolean isGrpc(@Nullable String contentType) {
        if (contentType == null || !contentType.startsWith(CONTENT_TYPE)) {
            return false;
        }
        int end = CONTENT_TYPE.length();
        return contentType.length() == end
                || contentType.charAt(end) == '+'
                || contentType.charAt(end) == ';';
    }

    static Metadata toMetadata(Http2Headers headers) {
        Metadata metadata = new Metadata();
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            if (isMetadata(header.getKey())) {
                String name = copyOf(header.getKey());
                if (isTextKey(name)) {
                    metadata.put(textKey(name), copyOf(header.getValue()));
                }
            }
        }
        return metadata;
    }

    /** Returns the heap of a call's metadata, and of the values that interceptors take from it. */
    static long metadataBytes(Http2Headers headers) {
        long bytes = 0;
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            if (isMetadata(header.getKey())) {
                bytes +=
                        METADATA_ENTRY_BYTES
                                + header.getKey().length()
                                + 2L * header.getValue().length();
            }
        }
        return bytes;
    }

    private static boolean isMetadata(CharSequence name) {
        return !Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(name)
                && !IGNORED.contains(AsciiString.of(name));
    }

    /** {@code toString()} would cache its result in the connection's table of headers. */
    private static String copyOf(CharSequence text) {
        return text instanceof AsciiString ascii ? ascii.toString(0) : text.toString();
    }

    private static boolean isTextKey(String name) {
        for (int i = 0; i < name.length(); i++) {
            char next = name.charAt(i);
            boolean alphanumeric = (next >= 'a' && next <= 'z') || (next >= '0' && next <= '9');
            if (!alphanumeric && next != '-' && next != '_' && next != '.') {
                return false;
            }
        }
        // gRPC logs a warning for the key "connection".
        return !name.isEmpty()
                && !name.endsWith(Metadata.BINARY_HEADER_SUFFIX)
                && !name.equals("connection");
    }

    private static Metadata.Key<String> textKey(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    /** Returns the headers that start a response. */
    static Http2Headers response(Metadata metadata) {
        return metadata.keys().isEmpty()
                ? RESPONSE
                : add(new DefaultHttp2Headers().add(RESPONSE), metadata);
    }

    /** Returns the headers that end a response. */
    static Http2Headers trailers(Status status, Metadata metadata) {
        return status.isOk() && metadata.keys().isEmpty()
                ? OK
                : add(add(new DefaultHttp2Headers(), status), metadata);
    }

    /** Returns the headers of a whole response without messages. */
    static Http2Headers trailersOnly(Status status, Metadata metadata) {
        return add(add(new DefaultHttp2Headers().add(RESPONSE), status), metadata);
    }

    private static Http2Headers add(Http2Headers headers, Status status) {
        headers.addInt(STATUS, status.getCode().value());
        String description = status.getDescription();
        return description == null
                ? headers
                : headers.add(MESSAGE, percentEncode(ResponseErrors.abbreviate(description)));
    }

    private static Http2Headers add(Http2Headers headers, Metadata metadata) {
        for (String name : metadata.keys()) {
            for (String value : Objects.requireNonNull(metadata.getAll(textKey(name)))) {
                headers.add(name, value);
            }
        }
        return headers;
    }

    /** Also encodes a space at either end, which HTTP/2 does not allow in a value. */
    static String percentEncode(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        StringBuilder encoded = new StringBuilder(bytes.length);
        for (int i = 0; i < bytes.length; i++) {
            byte next = bytes[i];
            boolean innerSpace = next == ' ' && i > 0 && i < bytes.length - 1;
            if (innerSpace || (next > ' ' && next <= '~' && next != '%')) {
                encoded.append((char) next);
            } else {
                encoded.append('%').append(HexFormat.of().withUpperCase().toHexDigits(next));
            }
        }
        return encoded.toString();
    }
}
