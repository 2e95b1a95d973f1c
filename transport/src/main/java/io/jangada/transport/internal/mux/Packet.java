package io.jangada.transport.internal.mux;

import io.jangada.raft.Malformed;
import io.jangada.transport.internal.codec.ReceivedMessage;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * One event on a link.
 *
 * @param id the call that the event belongs to; the group for {@link Kind#GROUP_STARTED}
 * @param body can be read once
 */
record Packet(Kind kind, long id, InputStream body, int bodyBytes) {
    static final int HEADER_BYTES = 1 + 8 + 4;

    /** What a queued packet takes on the heap beside its body. */
    private static final int OVERHEAD_BYTES = 96;

    enum Kind {
        HEARTBEAT(1),
        OPEN(2),
        ACCEPT(3),
        MESSAGE(4),
        HALF_CLOSE(5),
        CLOSE(6),
        UNKNOWN_GROUP(7),
        GROUP_STARTED(8);

        private static final Kind[] ALL = values();

        final int code;

        Kind(int code) {
            this.code = code;
        }

        static Kind ofCode(int code) throws Malformed {
            for (Kind kind : ALL) {
                if (kind.code == code) {
                    return kind;
                }
            }
            throw new Malformed("packet kind " + code + " is unknown");
        }
    }

    static Packet of(Kind kind, long id) {
        return of(kind, id, new byte[0]);
    }

    static Packet of(Kind kind, long id, byte[] body) {
        return new Packet(kind, id, new ReceivedMessage(body), body.length);
    }

    /** {@code body} comes from a marshaller, and must know its length. */
    static Packet message(long id, InputStream body) {
        try {
            return new Packet(Kind.MESSAGE, id, body, body.available());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    int wireBytes() {
        return HEADER_BYTES + bodyBytes;
    }

    int heapBytes() {
        return OVERHEAD_BYTES + bodyBytes;
    }
}
