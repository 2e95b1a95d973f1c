package io.jangada.node.internal.wire;

import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import java.nio.ByteBuffer;

/**
 * The unique id of a proposal: the proposing member, its boot (one start of that member), and a
 * sequence number. The boot is chosen at random at each start of the member, and the sequence
 * counts that boot's proposals from 1. The id forms the first 24 bytes of every COMMAND payload, as
 * three big-endian longs.
 *
 * @param session true if the command is a {@link io.jangada.node.internal.wire.SessionCommand},
 *     which bit 62 of the encoded sequence number marks
 */
public record ProposalId(ServerId member, long boot, long sequence, boolean session) {
    public static final int BYTES = 24;

    private static final long SESSION_MARK = 1L << 62;

    /** Creates the id of a command outside any session. */
    public ProposalId(ServerId member, long boot, long sequence) {
        this(member, boot, sequence, false);
    }

    /** The inverse of {@link #encodedSequence}. A negative number is left as it is. */
    static ProposalId decode(ServerId member, long boot, long encodedSequence) {
        return encodedSequence >= SESSION_MARK
                ? new ProposalId(member, boot, encodedSequence - SESSION_MARK, true)
                : new ProposalId(member, boot, encodedSequence);
    }

    long encodedSequence() {
        return session ? sequence | SESSION_MARK : sequence;
    }

    /** Returns the log payload for {@code command}: this id followed by a copy of the command. */
    public Payload wrap(Bytes command) {
        ByteBuffer buffer = ByteBuffer.allocate(BYTES + command.size());
        buffer.putLong(member.value()).putLong(boot).putLong(encodedSequence());
        command.writeTo(buffer);
        return new Payload(Payload.Kind.COMMAND, Bytes.owned(buffer.array()));
    }

    public static ProposalId of(Payload payload) {
        ByteBuffer buffer = payload.bytes().buffer();
        return decode(new ServerId(buffer.getLong()), buffer.getLong(), buffer.getLong());
    }

    public static Bytes command(Payload payload) {
        return payload.bytes().slice(BYTES, payload.bytes().size());
    }
}
