package io.jangada.node.internal.recorder;

import io.jangada.node.storage.Disk;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Writes the two halves of the flight recorder file alternately. It never calls fsync, so the data
 * survives a process crash but not a power failure. Odd sequence numbers use the first half and
 * even ones the second. An existing file of the same size is continued, so the last half before a
 * restart is still there after it.
 */
final class FlightRecorderWriter {
    private final Disk disk;
    private final int halfBytes;
    private final FrameChecksum checksum = new FrameChecksum();
    private long sequence = -1;
    private int offsetInHalf;

    FlightRecorderWriter(Disk disk, int halfBytes) {
        this.disk = disk;
        this.halfBytes = halfBytes;
    }

    /** Fills in the checksums of the given complete frames and writes them. */
    void write(boolean startsHalf, ByteBuffer frames) throws IOException {
        if (sequence < 0) {
            open();
        }
        if (startsHalf) {
            sequence++;
            offsetInHalf = FlightRecorderFormat.HEADER_BYTES;
            disk.write(
                    FlightRecorderFormat.FILE_NAME,
                    halfStart(),
                    FlightRecorderFormat.header(halfBytes, sequence));
        }
        fillChecksums(frames);
        int bytes = frames.remaining();
        disk.write(FlightRecorderFormat.FILE_NAME, halfStart() + offsetInHalf, frames);
        offsetInHalf += bytes;
    }

    private void fillChecksums(ByteBuffer frames) {
        ByteBuffer payload = frames.duplicate();
        for (int at = 0; at < frames.limit(); ) {
            int length = frames.getInt(at);
            int start = at + FlightRecorderFormat.FRAME_HEADER_BYTES;
            payload.limit(start + length).position(start);
            frames.putInt(at + 4, checksum.of(sequence, offsetInHalf + at, payload));
            at = start + length;
        }
    }

    private long halfStart() {
        return ((sequence - 1) & 1) * halfBytes;
    }

    private void open() throws IOException {
        long found = 0;
        if (disk.list().contains(FlightRecorderFormat.FILE_NAME)
                && disk.size(FlightRecorderFormat.FILE_NAME) == 2L * halfBytes) {
            found = Math.max(sequenceAt(0), sequenceAt(halfBytes));
        }
        if (found == 0) {
            disk.create(FlightRecorderFormat.FILE_NAME, 2L * halfBytes);
        }
        sequence = found;
    }

    private long sequenceAt(long position) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(FlightRecorderFormat.HEADER_BYTES);
        disk.read(FlightRecorderFormat.FILE_NAME, position, header);
        return FlightRecorderFormat.sequence(header.flip(), halfBytes);
    }
}
