package io.jangada.server.etcd.rpc;

import static io.jangada.frontend.call.RequestHeaders.FIRST_INCOMPLETE;
import static io.jangada.frontend.call.RequestHeaders.SEQUENCE;
import static io.jangada.frontend.call.RequestHeaders.SESSION;

import com.google.common.primitives.Longs;

import io.grpc.StatusRuntimeException;
import io.jangada.api.internal.SessionMetadata.Failure;
import io.jangada.frontend.call.RequestHeaders;
import io.jangada.frontend.http.codec.HeaderList;
import io.jangada.node.session.RequestId;
import io.jangada.node.session.SessionId;
import io.jangada.node.session.SessionLimits;
import io.netty.util.AsciiString;

/** Parses the session headers. An error names the header and never repeats the client's text. */
public final class SessionHeaderParser {
    private SessionHeaderParser() {}

    static boolean arePresent(HeaderList metadata) {
        return metadata.contains(SESSION)
                || metadata.contains(SEQUENCE)
                || metadata.contains(FIRST_INCOMPLETE);
    }

    /**
     * @param requireAll whether the optional header must be present too
     * @throws StatusRuntimeException if a header is missing, repeated or out of range
     */
    static RequestId parse(HeaderList metadata, boolean requireAll) {
        SessionId session = parseId(SESSION.toString(), single(metadata, SESSION));
        long sequence = positive(metadata, SEQUENCE);
        long firstIncomplete =
                requireAll || metadata.contains(FIRST_INCOMPLETE)
                        ? positive(metadata, FIRST_INCOMPLETE)
                        : sequence;
        if (firstIncomplete > sequence) {
            throw malformed(
                    "%s is %d, but must not exceed %s, which is %d"
                            .formatted(FIRST_INCOMPLETE, firstIncomplete, SEQUENCE, sequence));
        }
        if (sequence - firstIncomplete >= SessionLimits.WINDOW) {
            throw Failure.WINDOW_EXCEEDED
                    .status(
                            "%s must be less than %s plus %d"
                                    .formatted(SEQUENCE, FIRST_INCOMPLETE, SessionLimits.WINDOW))
                    .asRuntimeException();
        }
        return new RequestId(session, sequence, firstIncomplete);
    }

    /**
     * Parses the session ID in the header or field {@code name}.
     *
     * @throws StatusRuntimeException if it is malformed
     */
    public static SessionId parseId(String name, String text) {
        try {
            return SessionId.parse(text);
        } catch (IllegalArgumentException _) {
            throw malformed(name + " must be the 32 hexadecimal digits from Session.Open");
        }
    }

    private static long positive(HeaderList metadata, AsciiString key) {
        Long number = Longs.tryParse(single(metadata, key));
        if (number == null || number < 1) {
            throw malformed(key + " must be a decimal number from 1 to " + Long.MAX_VALUE);
        }
        return number;
    }

    private static String single(HeaderList metadata, AsciiString key) {
        String value = RequestHeaders.text(metadata, key);
        if (value == null) {
            throw malformed(key + " is missing");
        }
        if (metadata.getAll(key).size() > 1) {
            throw malformed(key + " must be sent only once");
        }
        return value;
    }

    private static StatusRuntimeException malformed(String detail) {
        return Failure.MALFORMED.status(detail).asRuntimeException();
    }
}
