package io.jangada.node.internal.apply;

import io.jangada.raft.Bytes;

import java.nio.ByteBuffer;

/**
 * Tells a log from that of another cluster with the same id, such as one that was founded again
 * under its name. It consists of the first proposal's index and of its proposer's random boot id.
 */
public record Origin(long index, long nonce) {
    static final int CLUSTER_VERSION = 5;
    static final Origin NONE = new Origin(Long.MAX_VALUE, 0);

    /** A number that only this log has at {@code applied}; 0 before the origin. */
    public long nonceAt(long applied) {
        return applied < index ? 0 : nonce;
    }

    Bytes encode() {
        return Bytes.owned(
                ByteBuffer.allocate(2 * Long.BYTES).putLong(index).putLong(nonce).array());
    }

    static Origin decode(Bytes bytes) {
        if (bytes.size() != 2 * Long.BYTES) {
            throw new IllegalArgumentException("the log's origin has " + bytes.size() + " bytes");
        }
        ByteBuffer from = bytes.buffer();
        return new Origin(from.getLong(), from.getLong());
    }
}
