package io.jangada.node.internal.wire;

import io.jangada.node.session.RequestId;
import io.jangada.node.session.SessionId;
import io.jangada.node.session.SessionLimits;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;

/**
 * What a client does with a session. It takes the place of the command in a proposal whose id is
 * marked, so it is forwarded, fragmented and deduplicated like any other. {@code node/FORMATS.md}
 * has the format.
 */
public sealed interface SessionCommand {
    /** The lowest cluster version at which a member may propose these commands. */
    int CLUSTER_VERSION = 2;

    Bytes encode();

    record Open(int idleTimeoutMillis) implements SessionCommand {
        private static final byte TYPE = 1;

        public Open {
            requireValid(Duration.ofMillis(idleTimeoutMillis));
        }

        /** Rounds up to whole milliseconds, so that the session does not expire early. */
        public static Open of(Duration idleTimeout) {
            requireValid(idleTimeout);
            return new Open((int) idleTimeout.plusMillis(1).minusNanos(1).toMillis());
        }

        public static void requireValid(Duration idleTimeout) {
            if (idleTimeout.compareTo(SessionLimits.IDLE_TIMEOUT_MIN) < 0
                    || idleTimeout.compareTo(SessionLimits.IDLE_TIMEOUT_MAX) > 0) {
                throw new IllegalArgumentException(
                        "idleTimeout must be from 100 ms to 24 h, was " + idleTimeout);
            }
        }

        @Override
        public Bytes encode() {
            ByteBuffer to = ByteBuffer.allocate(1 + Integer.BYTES);
            return Bytes.owned(to.put(TYPE).putInt(idleTimeoutMillis).array());
        }
    }

    /**
     * @param fingerprint tells a retry from another command with the same sequence number. The
     *     proposer computes it, which keeps the hashing off every member's apply thread
     * @param isOrdered whether the command runs only after every request of the session with a
     *     lower number has run or was declared complete
     */
    record Request(RequestId id, long fingerprint, Bytes command, boolean isOrdered)
            implements SessionCommand {
        private static final byte TYPE = 2;
        private static final byte ORDERED_TYPE = 4;
        private static final int HEADER_BYTES = 1 + 5 * Long.BYTES;

        public static Request of(RequestId id, Bytes command, Bytes identity) {
            return new Request(
                    Objects.requireNonNull(id, "id"),
                    Fingerprints.of(identity.buffer()),
                    command,
                    false);
        }

        public Request ordered() {
            return new Request(id, fingerprint, command, true);
        }

        @Override
        public Bytes encode() {
            ByteBuffer to = ByteBuffer.allocate(HEADER_BYTES + command.size());
            to.put(isOrdered ? ORDERED_TYPE : TYPE);
            to.putLong(id.session().index()).putLong(id.session().nonce());
            to.putLong(id.sequence()).putLong(id.firstIncomplete()).putLong(fingerprint);
            command.writeTo(to);
            return Bytes.owned(to.array());
        }
    }

    record Close(SessionId id) implements SessionCommand {
        private static final byte TYPE = 3;

        @Override
        public Bytes encode() {
            ByteBuffer to = ByteBuffer.allocate(1 + 2 * Long.BYTES);
            return Bytes.owned(to.put(TYPE).putLong(id.index()).putLong(id.nonce()).array());
        }
    }

    /** Returns null if the bytes are not a well-formed command. */
    static @Nullable SessionCommand decode(Bytes bytes) {
        ByteBuffer from = bytes.buffer();
        try {
            byte type = from.get();
            SessionCommand command =
                    switch (type) {
                        case Open.TYPE -> new Open(from.getInt());
                        case Request.TYPE, Request.ORDERED_TYPE ->
                                new Request(
                                        new RequestId(readId(from), from.getLong(), from.getLong()),
                                        from.getLong(),
                                        bytes.slice(Request.HEADER_BYTES, bytes.size()),
                                        type == Request.ORDERED_TYPE);
                        case Close.TYPE -> new Close(readId(from));
                        default -> null;
                    };
            return command instanceof Request || !from.hasRemaining() ? command : null;
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            return null;
        }
    }

    private static SessionId readId(ByteBuffer from) {
        return new SessionId(from.getLong(), from.getLong());
    }
}
