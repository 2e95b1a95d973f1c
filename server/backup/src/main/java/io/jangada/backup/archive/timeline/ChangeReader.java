package io.jangada.backup.archive.timeline;

import io.jangada.backup.archive.targets.DamagedFileException;
import io.jangada.raft.Bytes;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Decodes what {@link ChangeWriter} has written, and checks each change before it returns it. */
public final class ChangeReader implements Closeable {
    private static final int BUFFER_BYTES = 64 << 10;

    /** Above the largest request that a member can be configured to accept. */
    private static final int COMMAND_BYTES_MAX = 65 << 20;

    private final InputStream in;
    private final CRC32C crc = new CRC32C();
    private long lastIndex;
    private long offset;

    /** Reads the header, and closes {@code source} if that is not the expected one. */
    public ChangeReader(InputStream source, long clusterId, long afterIndex) throws IOException {
        this.in = new BufferedInputStream(source, BUFFER_BYTES);
        this.lastIndex = afterIndex;
        try {
            ByteBuffer header = ByteBuffer.wrap(read(ChangeWriter.HEADER_BYTES - Integer.BYTES));
            if (!isChecksumNext() || header.getLong() != ChangeWriter.MAGIC) {
                throw new DamagedFileException("its header is corrupt");
            }
            int format = header.getInt();
            if (format != ChangeWriter.FORMAT) {
                throw new DamagedFileException(
                        "it has format " + format + "; use the version of Jangada that wrote it");
            }
            if (header.getLong() != clusterId || header.getLong() != afterIndex) {
                throw new DamagedFileException(
                        "its header names another cluster or position than its path");
            }
        } catch (IOException refused) {
            source.close();
            throw refused;
        }
    }

    /** The index of the last change that was read, or else the one that the file follows. */
    public long lastIndex() {
        return lastIndex;
    }

    /** A file has no end marker: the caller knows its last index. */
    public Change next() throws IOException {
        return readRecord(/* keepsCommand= */ true);
    }

    /** Checks the records up to {@code index} in constant memory, and returns the bytes read. */
    public long verifyUpTo(long index) throws IOException {
        while (lastIndex < index) {
            readRecord(/* keepsCommand= */ false);
        }
        return offset;
    }

    private Change readRecord(boolean keepsCommand) throws IOException {
        long start = offset;
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(lastIndex).flip());
        ByteBuffer fields = ByteBuffer.wrap(read(ChangeWriter.FIELD_BYTES));
        Moment moment = new Moment(fields.getLong(), fields.getLong(), fields.getLong());
        long earliestMillis = fields.getLong();
        int length = fields.getInt();
        boolean isPlausible = length >= 0 && length <= COMMAND_BYTES_MAX;
        byte[] command = {};
        for (int left = length; isPlausible && left > 0; left -= command.length) {
            command = read(keepsCommand ? left : Math.min(left, BUFFER_BYTES));
        }
        if (!isPlausible || !isChecksumNext()) {
            throw new DamagedFileException("the record at byte " + start + " is corrupt");
        }
        lastIndex = moment.index();
        return new Change(moment, earliestMillis, Bytes.owned(command));
    }

    private boolean isChecksumNext() throws IOException {
        int expected = (int) crc.getValue();
        int stored = ByteBuffer.wrap(read(Integer.BYTES)).getInt();
        crc.reset();
        return stored == expected;
    }

    /** Allocates as the bytes arrive, so a corrupt length costs no more than the file's size. */
    private byte[] read(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        offset += bytes.length;
        if (bytes.length < length) {
            throw new DamagedFileException("it ends early, at byte " + offset);
        }
        crc.update(bytes);
        return bytes;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
