package io.jangada.embedded.internal.remote;

import io.jangada.embedded.Positioned;
import io.jangada.embedded.RaftPosition;
import io.jangada.raft.Bytes;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The payload of the response to a long poll.
 *
 * @param next where the next poll of a topic continues
 * @param values a topic's events or a query's changed answer; empty if the wait has ended without
 */
public record PollResponse(RaftPosition next, List<Positioned<Bytes>> values) {
    private static final int POSITION_BYTES = 2 * Long.BYTES + Integer.BYTES;

    /** What each value takes besides its own bytes. */
    public static final int VALUE_HEADER_BYTES = POSITION_BYTES + Integer.BYTES;

    public Bytes encode() {
        int bytes =
                values.stream().mapToInt(each -> VALUE_HEADER_BYTES + each.value().size()).sum();
        ByteBuffer out = write(next, ByteBuffer.allocate(POSITION_BYTES + bytes));
        for (Positioned<Bytes> each : values) {
            each.value().writeTo(write(each.position(), out).putInt(each.value().size()));
        }
        return Bytes.owned(out.array());
    }

    /** Throws a {@link RuntimeException} if the bytes are truncated. */
    public static PollResponse decode(Bytes bytes) {
        ByteBuffer in = bytes.buffer().slice();
        RaftPosition next = readPosition(in);
        List<Positioned<Bytes>> values = new ArrayList<>();
        while (in.hasRemaining()) {
            RaftPosition position = readPosition(in);
            int size = in.getInt();
            values.add(
                    new Positioned<>(bytes.slice(in.position(), in.position() + size), position));
            in.position(in.position() + size);
        }
        return new PollResponse(next, values);
    }

    static Bytes encodePosition(RaftPosition position) {
        return Bytes.owned(write(position, ByteBuffer.allocate(POSITION_BYTES)).array());
    }

    private static ByteBuffer write(RaftPosition position, ByteBuffer out) {
        return out.putLong(position.clusterId())
                .putLong(position.index())
                .putInt(position.ordinal());
    }

    static RaftPosition readPosition(ByteBuffer in) {
        return new RaftPosition(in.getLong(), in.getLong(), in.getInt());
    }
}
