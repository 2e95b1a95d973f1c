package io.jangada.node.internal.sharedlog;

import java.nio.ByteBuffer;
import java.util.List;

/** The start of a batch. It names the replicas of the previous batch, in case that one is lost. */
record BatchHeader(ByteBuffer encoded) {
    private static final int KEYS_OFFSET = 12;

    /** As many as fit a block. */
    private static final int KEYS_MAX = (RedoRing.PAYLOAD_BYTES - KEYS_OFFSET) / Long.BYTES;

    /** Says nothing about the previous batch. */
    static final BatchHeader NONE = after(0, List.of());

    /** Returns the header for the batch after the one that starts at block {@code first}. */
    static BatchHeader after(long first, List<RedoRecord> records) {
        if (records.size() > KEYS_MAX) {
            return NONE;
        }
        ByteBuffer bytes = ByteBuffer.allocate(KEYS_OFFSET + records.size() * Long.BYTES);
        bytes.putInt(bytes.limit()).putLong(first);
        records.forEach(record -> bytes.putLong(record.replicaKey()));
        return new BatchHeader(bytes.flip());
    }

    static BatchHeader read(ByteBuffer batch) {
        return new BatchHeader(batch.slice(0, batch.getInt(0)));
    }

    int size() {
        return encoded.limit();
    }

    /** Whether a replica may have a record from block {@code first} up to this header. */
    boolean mayFollowRecordOf(long replicaKey, long first) {
        for (int at = KEYS_OFFSET; at < size(); at += Long.BYTES) {
            if (encoded.getLong(at) == replicaKey) {
                return true;
            }
        }
        return encoded.getLong(Integer.BYTES) != first;
    }
}
