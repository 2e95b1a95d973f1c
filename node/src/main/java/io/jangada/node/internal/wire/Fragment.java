package io.jangada.node.internal.wire;

import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * One part of a command that is split over several log entries. Its payload holds the {@link
 * ProposalId} with the sequence number negated, the size of the whole command and the offset of
 * this part (4 bytes each, big-endian), and then the part.
 */
public record Fragment(ProposalId id, int commandBytes, int offset, Bytes part) {
    /** The lowest cluster version at which a member may propose fragments. */
    public static final int CLUSTER_VERSION = 2;

    public static final int HEADER_BYTES = ProposalId.BYTES + 2 * Integer.BYTES;

    /** Returns the log payload, with a copy of the part. */
    public Payload encode() {
        ByteBuffer buffer = ByteBuffer.allocate(HEADER_BYTES + part.size());
        buffer.putLong(id.member().value()).putLong(id.boot()).putLong(-id.encodedSequence());
        buffer.putInt(commandBytes).putInt(offset);
        part.writeTo(buffer);
        return new Payload(Payload.Kind.COMMAND, Bytes.owned(buffer.array()));
    }

    /** Returns null if the payload is not a well-formed fragment. */
    public static @Nullable Fragment decode(Payload payload) {
        if (payload.size() <= HEADER_BYTES) {
            return null;
        }
        ProposalId marked = ProposalId.of(payload);
        ByteBuffer sizes = payload.bytes().slice(ProposalId.BYTES, HEADER_BYTES).buffer();
        Fragment fragment =
                new Fragment(
                        ProposalId.decode(marked.member(), marked.boot(), -marked.sequence()),
                        sizes.getInt(),
                        sizes.getInt(),
                        payload.bytes().slice(HEADER_BYTES, payload.size()));
        boolean valid =
                fragment.id.sequence() > 0
                        && fragment.offset >= 0
                        && (long) fragment.offset + fragment.part.size() <= fragment.commandBytes;
        return valid ? fragment : null;
    }

    /** Whether a payload that starts with {@code id} is a fragment rather than a whole command. */
    public static boolean isMarked(ProposalId id) {
        return id.sequence() < 0;
    }

    /** The offset of the next fragment. */
    public int end() {
        return offset + part.size();
    }
}
