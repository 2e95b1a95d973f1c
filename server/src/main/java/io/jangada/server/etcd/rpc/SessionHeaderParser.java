package io.jangada.server.etcd.rpc;

import static io.jangada.api.internal.SessionMetadata.FIRST_INCOMPLETE;
import static io.jangada.api.internal.SessionMetadata.SEQUENCE;
import static io.jangada.api.internal.SessionMetadata.SESSION;

import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.jangada.api.internal.SessionMetadata.Failure;
import io.jangada.node.session.RequestId;
import io.jangada.node.session.SessionId;
import io.jangada.node.session.SessionLimits;

import java.util.Iterator;

/** Parses the session headers. An error names the header and never repeats the client's text. */
public final class SessionHeaderParser {
    private SessionHeaderParser() {}

    static boolean arePresent(Metadata metadata) {
        return metadata.containsKey(SESSION)
                || metadata.containsKey(SEQUENCE)
                || metadata.containsKey(FIRST_INCOMPLETE);
    }

    /**
     * @param requireAll whether the optional header must be present too
     * @throws StatusRuntimeException if a header is missing, repeated or out of range
     */
    static RequestId parse(Metadata metadata, boolean requireAll) {
        SessionId session = parseId(SESSION.name(), single(metadata, SESSION));
        long sequence = positive(metadata, SEQUENCE);
        long firstIncomplete =
                requireAll || metadata.containsKey(FIRST_INCOMPLETE)
                        ? positive(metadata, FIRST_INCOMPLETE)
                        : sequence;
        if (firstIncomplete > sequence) {
            throw malformed(
                    "%s is %d, but must not exceed %s, which is %d"
                            .formatted(
                                    FIRST_INCOMPLETE.name(),
                                    firstIncomplete,
                                    SEQUENCE.name(),
                                    sequence));
        }
        if (sequence - firstIncomplete >= SessionLimits.WINDOW) {
            throw Failure.WINDOW_EXCEEDED
                    .status(
                            "%s must be less than %s plus %d"
                                    .formatted(
                                            SEQUENCE.name(),
                                            FIRST_INCOMPLETE.name(),
                                            SessionLimits.WINDOW))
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

    private static long positive(Metadata metadata, Metadata.Key<String> key) {
        String text = single(metadata, key);
        long number;
        try {
            number = text.startsWith("+") ? 0 : Long.parseLong(text);
        } catch (NumberFormatException _) {
            number = 0;
        }
        if (number < 1) {
            throw malformed(key.name() + " must be a decimal number from 1 to " + Long.MAX_VALUE);
        }
        return number;
    }

    private static String single(Metadata metadata, Metadata.Key<String> key) {
        Iterable<String> all = metadata.getAll(key);
        if (all == null) {
            throw malformed(key.name() + " is missing");
        }
        Iterator<String> values = all.iterator();
        String value = values.next();
        if (values.hasNext()) {
            throw malformed(key.name() + " must be sent only once");
        }
        return value;
    }

    private static StatusRuntimeException malformed(String detail) {
        return Failure.MALFORMED.status(detail).asRuntimeException();
    }
}
