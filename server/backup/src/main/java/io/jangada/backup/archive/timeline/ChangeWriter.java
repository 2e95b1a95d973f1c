package io.jangada.backup.archive.timeline;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Encodes a file of changes, for a spool or a target. DESIGN.md gives the format. */
public final class ChangeWriter {
    /** "jangadaC". */
    static final long MAGIC = 0x6a616e6761646143L;

    static final int FORMAT = 1;
    public static final int HEADER_BYTES = 32;
    public static final int FIELD_BYTES = 36;

    private static final int COPY_BYTES = 8 << 10;

    private final OutputStream out;
    private final byte[] scratch = new byte[COPY_BYTES];
    private final CRC32C crc = new CRC32C();
    private long lastIndex;

    /** Begins a file whose changes follow the entry {@code afterIndex}. */
    public ChangeWriter(OutputStream out, long clusterId, long afterIndex) throws IOException {
        this.out = out;
        this.lastIndex = afterIndex;
        ByteBuffer.wrap(scratch)
                .putLong(MAGIC)
                .putInt(FORMAT)
                .putLong(clusterId)
                .putLong(afterIndex);
        writeScratch(0, HEADER_BYTES - Integer.BYTES);
        writeChecksum();
    }

    public static long encodedBytes(Change change) {
        return (long) FIELD_BYTES + change.command().size() + Integer.BYTES;
    }

    public void write(Change change) throws IOException {
        Moment moment = change.moment();
        ByteBuffer.wrap(scratch)
                .putLong(lastIndex)
                .putLong(moment.index())
                .putLong(moment.revision())
                .putLong(moment.timeMillis())
                .putLong(change.earliestMillis())
                .putInt(change.command().size());
        // The checksum covers the previous index, so that a missing record is noticed.
        crc.update(scratch, 0, Long.BYTES);
        writeScratch(Long.BYTES, FIELD_BYTES);
        ByteBuffer command = change.command().buffer();
        while (command.hasRemaining()) {
            int bytes = Math.min(command.remaining(), scratch.length);
            command.get(scratch, 0, bytes);
            writeScratch(0, bytes);
        }
        writeChecksum();
        lastIndex = moment.index();
    }

    private void writeScratch(int offset, int bytes) throws IOException {
        crc.update(scratch, offset, bytes);
        out.write(scratch, offset, bytes);
    }

    private void writeChecksum() throws IOException {
        ByteBuffer.wrap(scratch).putInt((int) crc.getValue());
        out.write(scratch, 0, Integer.BYTES);
        crc.reset();
    }
}
