package io.jangada.database.consistency;

import io.jangada.database.internal.codec.MalformedCommand;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import java.nio.ByteBuffer;

/** A log entry of a consistency check. It changes no replicated state. */
sealed interface CheckCommand {
    /** No other command starts with this byte. */
    byte TAG = (byte) 0xA7;

    Bytes encode();

    /**
     * Asks every member to hash its store as of this entry.
     *
     * @param urgent whether a member serves nothing until the check ends
     */
    record Request(boolean urgent) implements CheckCommand {
        private static final byte TYPE = 1;
        private static final int BYTES = 3;

        @Override
        public Bytes encode() {
            return Bytes.owned(start(TYPE, BYTES).put((byte) (urgent ? 1 : 0)).array());
        }
    }

    /** A member's hash for the request at {@code checkIndex}. */
    record Report(long checkIndex, ServerId member, StateHash hash) implements CheckCommand {
        private static final byte TYPE = 2;
        private static final int BYTES = 2 + 5 * Long.BYTES;

        @Override
        public Bytes encode() {
            return Bytes.owned(
                    start(TYPE, BYTES)
                            .putLong(checkIndex)
                            .putLong(member.value())
                            .putLong(hash.revision())
                            .putLong(hash.compactRevision())
                            .putLong(hash.digest())
                            .array());
        }
    }

    /**
     * Clears the alarm that earlier checks have raised for {@code member}, or for all if it is 0.
     */
    record Disarm(long member) implements CheckCommand {
        private static final byte TYPE = 3;
        private static final int BYTES = 2 + Long.BYTES;

        @Override
        public Bytes encode() {
            return Bytes.owned(start(TYPE, BYTES).putLong(member).array());
        }

        boolean names(ServerId server) {
            return member == 0 || member == server.value();
        }
    }

    private static ByteBuffer start(byte type, int bytes) {
        return ByteBuffer.allocate(bytes).put(TAG).put(type);
    }

    static CheckCommand decode(Bytes command) {
        int size = command.size();
        byte type = size < 2 ? 0 : command.at(1);
        ByteBuffer fields = command.slice(Math.min(2, size), size).buffer();
        if (type == Request.TYPE && size == Request.BYTES) {
            return new Request(fields.get() != 0);
        }
        if (type == Report.TYPE && size == Report.BYTES) {
            return new Report(
                    fields.getLong(),
                    new ServerId(fields.getLong()),
                    new StateHash(fields.getLong(), fields.getLong(), fields.getLong()));
        }
        if (type == Disarm.TYPE && size == Disarm.BYTES) {
            return new Disarm(fields.getLong());
        }
        throw new MalformedCommand(
                "a command of a consistency check has type %d and %d bytes".formatted(type, size));
    }
}
