package io.jangada.frontend.call;

import io.jangada.api.internal.BackupMetadata;
import io.jangada.api.internal.SessionMetadata;
import io.jangada.frontend.http.codec.HeaderList;
import io.netty.util.AsciiString;

import org.jspecify.annotations.Nullable;

/** The request headers that both transports pass on, and how to read them. */
public final class RequestHeaders {
    public static final AsciiString TOKEN = AsciiString.cached("token");
    public static final AsciiString AUTHORIZATION = AsciiString.cached("authorization");
    public static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");
    public static final AsciiString HAS_LEADER = AsciiString.cached("hasleader");
    public static final AsciiString TRACEPARENT = AsciiString.cached("traceparent");
    public static final AsciiString BACKUP_FORMAT =
            AsciiString.cached(BackupMetadata.FORMAT.name());
    public static final AsciiString BACKUP_LOCAL = AsciiString.cached(BackupMetadata.LOCAL.name());
    public static final AsciiString SESSION = AsciiString.cached(SessionMetadata.SESSION.name());
    public static final AsciiString SEQUENCE = AsciiString.cached(SessionMetadata.SEQUENCE.name());
    public static final AsciiString FIRST_INCOMPLETE =
            AsciiString.cached(SessionMetadata.FIRST_INCOMPLETE.name());

    /**
     * Marks a call from the JSON gateway, as in etcd. Such a call is authenticated only by its
     * token, never by a certificate.
     */
    public static final AsciiString GATEWAY_MARKER = AsciiString.cached("grpcgateway-accept");

    private static final String BEARER = "Bearer ";

    private RequestHeaders() {}

    /** Copies a header's last value, whose {@code toString()} would stay in HPACK's table. */
    public static @Nullable String text(HeaderList headers, AsciiString name) {
        AsciiString value = headers.getLast(name);
        return value == null ? null : value.toString(0);
    }

    /** Returns the call's authentication token, or null if it has none. */
    public static @Nullable String token(HeaderList headers) {
        String token = text(headers, TOKEN);
        if (token != null) {
            return token;
        }
        String text = text(headers, AUTHORIZATION);
        return text != null && text.startsWith(BEARER) ? text.substring(BEARER.length()) : text;
    }
}
