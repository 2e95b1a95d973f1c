package io.jangada.node.internal.recorder;

import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.internal.CodecBuffer;
import io.jangada.raft.internal.Output;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The file format of the flight recorder: two halves of equal size. A half has a header (magic,
 * version, size of a half, sequence number, checksum) followed by frames (length, checksum,
 * payload). The first frame identifies the member and holds the state of the Raft core; every other
 * frame is one step. A frame's checksum covers the half's sequence number and the frame's offset,
 * so stale frames that an earlier pass left after the newest one are never valid. All numbers are
 * big-endian.
 */
public final class FlightRecorderFormat {
    /** The number of newest log entries whose sizes a replay compares. */
    public static final int COMPARED_ENTRIES = 64;

    public static final String FILE_NAME = "blackbox";
    static final int HEADER_BYTES = 28;
    static final int FRAME_HEADER_BYTES = 8;

    /** The kind of a half's first frame. Every payload starts with its kind. */
    static final byte BEGIN = 1;

    static final byte STEP = 2;

    /** The kind of a step in which the core threw because an invariant was broken. */
    static final byte BROKEN = 3;

    /** The size of a {@link #BEGIN} payload without the state. */
    static final int BEGIN_BYTES = 1 + 8 + 9 * 8 + 4 + 8 + 1;

    /** The size of a step payload without the draws and the input. */
    static final int STEP_BYTES = 1 + 4 + 4 + 1;

    static final int HALF_BYTES_MIN = 4096;
    public static final int HALF_BYTES_MAX = 512 << 20;

    private static final long MAGIC = 0x4a414e47_424f5831L;
    static final int VERSION = 2;

    private FlightRecorderFormat() {}

    /**
     * The number of log entries whose sizes the recorded state includes. Together they take at most
     * 5/32 of a half.
     */
    static long entrySizesMax(int halfBytes) {
        return halfBytes / 32;
    }

    static ByteBuffer header(int halfBytes, long sequence) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        header.putLong(MAGIC).putInt(VERSION).putInt(halfBytes).putLong(sequence);
        header.putInt(headerChecksum(header));
        return header.flip();
    }

    /**
     * Returns the sequence number in {@code header}, or 0 if it is not a valid header for halves of
     * this size.
     */
    static long sequence(ByteBuffer header, int halfBytes) {
        boolean valid = version(header) == VERSION && header.getInt(12) == halfBytes;
        return valid ? header.getLong(16) : 0;
    }

    /** Returns the format version in {@code header}, or 0 if it is not a flight recorder header. */
    static int version(ByteBuffer header) {
        boolean valid =
                header.limit() >= HEADER_BYTES
                        && header.getLong(0) == MAGIC
                        && header.getInt(24) == headerChecksum(header);
        return valid ? header.getInt(8) : 0;
    }

    private static int headerChecksum(ByteBuffer header) {
        CRC32C checksum = new CRC32C();
        checksum.update(header.slice(0, 24));
        return (int) checksum.getValue();
    }

    /** Returns the checksum of the frame with this payload, at this offset of its half. */
    static int checksum(long sequence, int offsetInHalf, ByteBuffer payload) {
        ByteBuffer where = ByteBuffer.allocate(16).putLong(sequence).putInt(offsetInHalf);
        CRC32C checksum = new CRC32C();
        checksum.update(where.putInt(payload.remaining()).flip());
        checksum.update(payload.duplicate());
        return (int) checksum.getValue();
    }

    /** The writer fills in the checksum. */
    private static ByteBuffer startFrame(@Nullable ByteBuffer spare, byte kind, int bytes) {
        int size = FRAME_HEADER_BYTES + bytes;
        ByteBuffer to =
                spare != null && spare.capacity() >= size ? spare : ByteBuffer.allocate(size);
        return to.clear().putInt(bytes).putInt(0).put(kind);
    }

    /** Returns the first frame of a half; see {@link Recording.Half}. */
    static ByteBuffer begin(ServerId self, Settings settings, int before, long last, Bytes state) {
        ByteBuffer to = startFrame(null, BEGIN, BEGIN_BYTES + state.size()).putLong(self.value());
        to.putLong(settings.electionTimeoutMin()).putLong(settings.heartbeat());
        to.putLong(settings.appendBytesMax()).putLong(settings.appendEntriesMax());
        to.putLong(settings.windowMessagesMax()).putLong(settings.windowBytesMax());
        to.putLong(settings.uncommittedBytesMax()).putLong(settings.readsMax());
        to.putLong(settings.heldMessagesMax());
        state.writeTo(to.putInt(before).putLong(last).put((byte) (state.isEmpty() ? 0 : 1)));
        return to.flip();
    }

    /**
     * Returns the frame of a step, in {@code spare} if it fits. {@code outputs} is null if the step
     * threw.
     */
    static ByteBuffer step(
            ByteBuffer spare,
            CodecBuffer input,
            long[] draws,
            @Nullable List<Output> outputs,
            OutputHash hash) {
        List<Output> hashed = outputs == null ? List.of() : outputs;
        int bytes = STEP_BYTES + Long.BYTES * draws.length + input.size();
        ByteBuffer to = startFrame(spare, outputs == null ? BROKEN : STEP, bytes);
        to.putInt(hashed.size()).putInt(hash.of(hashed)).put((byte) draws.length);
        for (long draw : draws) {
            to.putLong(draw);
        }
        input.writeTo(to);
        return to.flip();
    }

    static Settings readSettings(ByteBuffer from) {
        return new Settings(
                from.getLong(),
                from.getLong(),
                (int) from.getLong(),
                (int) from.getLong(),
                (int) from.getLong(),
                from.getLong(),
                from.getLong(),
                (int) from.getLong(),
                (int) from.getLong());
    }
}
