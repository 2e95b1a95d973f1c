package io.jangada.node.internal.session;

import io.jangada.node.internal.buffer.ByteQueue;
import io.jangada.node.internal.wire.SessionCommand;
import io.jangada.node.session.SessionId;
import io.jangada.node.session.SessionLimits;
import io.jangada.raft.Bytes;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The snapshot format of a {@link SessionTable}, which {@code node/FORMATS.md} describes. */
final class SessionSnapshot {
    private static final int SESSION_BYTES = 4 * Long.BYTES + 2 * Integer.BYTES;
    private static final int REQUEST_BYTES = 3 * Long.BYTES + 1 + Integer.BYTES;

    /** In the place of a response's length. */
    private static final int NOT_CACHED = -1;

    private final ByteQueue from;

    /** A log entry belongs to one session and one request, and the table relies on that. */
    private final Set<Long> lastUsedIndexes = new HashSet<>();

    private final Set<Long> requestIndexes = new HashSet<>();
    private long cachedBytes;

    private SessionSnapshot(ByteQueue from) {
        this.from = from;
    }

    static long bytesMax(int sessions, int requests, long cachedBytes) {
        return (long) sessions * SESSION_BYTES
                + (long) requests * (REQUEST_BYTES + SessionLimits.SUMMARY_BYTES_MAX)
                + cachedBytes;
    }

    /**
     * Returns consecutive parts. All but the shortest responses are parts themselves, not copies.
     */
    static List<Bytes> encode(Collection<Session> sessions) {
        Encoder encoder = new Encoder();
        sessions.forEach(encoder::write);
        encoder.endPart();
        return encoder.parts;
    }

    private static final class Encoder {
        private static final int COPIED_BYTES_MAX = 64;

        final List<Bytes> parts = new ArrayList<>();
        private final ByteBuffer to = ByteBuffer.allocate(8 << 10);

        void write(Session session) {
            makeRoom(SESSION_BYTES);
            to.putLong(session.id.index()).putLong(session.id.nonce());
            to.putInt(session.idleTimeoutMillis).putLong(session.lastUsedIndex);
            to.putLong(session.firstIncomplete).putInt(session.requests.size());
            session.requests.forEach(this::write);
        }

        private void write(long sequence, AppliedRequest request) {
            makeRoom(REQUEST_BYTES + request.summary.size() + COPIED_BYTES_MAX);
            to.putLong(sequence).putLong(request.index).putLong(request.fingerprint);
            request.summary.writeTo(to.put((byte) request.summary.size()));
            Bytes response = request.response;
            if (response == null) {
                to.putInt(NOT_CACHED);
            } else if (response.size() <= COPIED_BYTES_MAX) {
                response.writeTo(to.putInt(response.size()));
            } else {
                to.putInt(response.size());
                endPart();
                parts.add(response);
            }
        }

        private void makeRoom(int bytes) {
            if (to.remaining() < bytes) {
                endPart();
            }
        }

        void endPart() {
            if (to.position() > 0) {
                parts.add(Bytes.copyOf(to.flip()));
                to.clear();
            }
        }
    }

    /**
     * Decodes the result of {@link #encode}.
     *
     * @throws IllegalArgumentException if the bytes are malformed or exceed a limit
     */
    static List<Session> decode(ByteQueue bytes) {
        try {
            return new SessionSnapshot(bytes).readSessions();
        } catch (BufferUnderflowException truncated) {
            throw malformed("it is truncated", truncated);
        } catch (IllegalArgumentException invalid) {
            throw malformed(String.valueOf(invalid.getMessage()), invalid);
        }
    }

    private List<Session> readSessions() {
        List<Session> sessions = new ArrayList<>();
        long previousIndex = 0;
        while (from.size() > 0) {
            check(sessions.size() < SessionLimits.SESSIONS_MAX, "it has too many sessions");
            Session session = readSession();
            check(session.id.index() > previousIndex, "the sessions are out of order");
            previousIndex = session.id.index();
            sessions.add(session);
        }
        return sessions;
    }

    private Session readSession() {
        SessionId id = new SessionId(from.readLong(), from.readLong());
        Session session = new Session(id, from.readInt(), from.readLong());
        SessionCommand.Open.requireValid(Duration.ofMillis(session.idleTimeoutMillis));
        check(lastUsedIndexes.add(session.lastUsedIndex), "two sessions share a log index");
        session.firstIncomplete = from.readLong();
        int count = from.readInt();
        check(session.firstIncomplete > 0 && count >= 0, "a session has a negative number");
        long previous = session.firstIncomplete - 1;
        for (int i = 0; i < count; i++) {
            long sequence = from.readLong();
            check(
                    sequence > previous
                            && sequence - session.firstIncomplete < SessionLimits.WINDOW,
                    "a request is out of order or outside the window");
            session.requests.put(sequence, readRequest());
            previous = sequence;
        }
        return session;
    }

    private AppliedRequest readRequest() {
        long index = from.readLong();
        check(requestIndexes.add(index), "two requests share a log index");
        check(requestIndexes.size() <= SessionLimits.REQUESTS_MAX, "it has too many requests");
        long fingerprint = from.readLong();
        Bytes summary = readBytes(from.readByte(), SessionLimits.SUMMARY_BYTES_MAX);
        int length = from.readInt();
        if (length == NOT_CACHED) {
            return new AppliedRequest(index, fingerprint, summary, null);
        }
        Bytes response = readBytes(length, SessionLimits.RESPONSE_BYTES_MAX);
        cachedBytes += length;
        check(cachedBytes <= SessionLimits.CACHE_BYTES_MAX, "its responses are too large");
        return new AppliedRequest(index, fingerprint, summary, response);
    }

    private Bytes readBytes(int length, int lengthMax) {
        check(length >= 0 && length <= lengthMax, "a summary or response has an invalid length");
        return from.read(length);
    }

    private static void check(boolean holds, String what) {
        if (!holds) {
            throw new IllegalArgumentException(what);
        }
    }

    private static IllegalArgumentException malformed(String what, RuntimeException cause) {
        return new IllegalArgumentException(
                "the snapshot's session table is malformed: " + what, cause);
    }
}
