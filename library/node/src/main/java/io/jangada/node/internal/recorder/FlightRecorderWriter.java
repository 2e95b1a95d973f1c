package io.jangada.node.internal.recorder;

import io.jangada.node.storage.Disk;

import java.io.ByteArrayOutputStream;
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
    private long sequence = -1;
    private int offsetInHalf;

    FlightRecorderWriter(Disk disk, int halfBytes) {
        this.disk = disk;
        this.halfBytes = halfBytes;
    }

    /** Fills in the checksums of the frames, and writes them. A state frame starts a half. */
    @SuppressWarnings("ByteBufferBackingArray") // A header spans its own array.
    void write(byte[] frames) throws IOException {
        if (sequence < 0) {
            open();
        }
        ByteArrayOutputStream run = new ByteArrayOutputStream();
        ByteBuffer all = ByteBuffer.wrap(frames);
        for (int start = 0; start < frames.length; ) {
            int payloadStart = start + FlightRecorderFormat.FRAME_HEADER_BYTES;
            ByteBuffer payload = all.slice(payloadStart, all.getInt(start));
            if (payload.get(0) == FlightRecorderFormat.BEGIN) {
                flush(run);
                offsetInHalf = 0;
                run.writeBytes(FlightRecorderFormat.header(halfBytes, ++sequence).array());
            }
            int checksum =
                    FlightRecorderFormat.checksum(sequence, offsetInHalf + run.size(), payload);
            int end = payloadStart + payload.limit();
            all.putInt(start + Integer.BYTES, checksum);
            run.write(frames, start, end - start);
            start = end;
        }
        flush(run);
    }

    private void flush(ByteArrayOutputStream run) throws IOException {
        long position = ((sequence - 1) & 1) * halfBytes + offsetInHalf;
        if (run.size() > 0) {
            disk.write(
                    FlightRecorderFormat.FILE_NAME, position, ByteBuffer.wrap(run.toByteArray()));
        }
        offsetInHalf += run.size();
        run.reset();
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
