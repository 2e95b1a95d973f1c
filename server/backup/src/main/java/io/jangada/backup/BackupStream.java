package io.jangada.backup;

import io.jangada.member.backup.Sha256;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Iterator;
import java.util.function.ToIntFunction;

/** Cuts a backup file of either format into the Snapshot call's blobs, and appends its SHA-256. */
public final class BackupStream {
    /** The size of one message. Twice as much would be a humongous object for the collector. */
    public static final int BLOB_BYTES = 256 << 10;

    /** The size of the SHA-256 that ends the file. */
    public static final int HASH_BYTES = 32;

    private final Iterator<ByteBuffer> contents;
    private final ToIntFunction<ByteBuffer> recordBytes;
    private final MessageDigest sha256 = Sha256.newDigest();
    private ByteBuffer pending = ByteBuffer.allocate(0);
    private long remainingBytes;
    private boolean hashWritten;

    /**
     * @param contents buffers of any sizes, which add up to {@code bytes}
     */
    public BackupStream(Iterator<ByteBuffer> contents, long bytes) {
        this(contents, bytes, ByteBuffer::capacity);
    }

    /**
     * @param recordBytes gives the size of the record that is on the heap for a buffer
     */
    BackupStream(Iterator<ByteBuffer> contents, long bytes, ToIntFunction<ByteBuffer> recordBytes) {
        this.recordBytes = recordBytes;
        this.contents = contents;
        this.remainingBytes = bytes;
    }

    /** Returns the length of the record that the last blob has ended in, if it is on the heap. */
    public int currentRecordBytes() {
        return recordBytes.applyAsInt(pending);
    }

    /** The number of bytes still to come, without the trailing SHA-256. */
    public long remainingBytes() {
        return remainingBytes;
    }

    /**
     * Returns the next blob of at most {@link #BLOB_BYTES}. The last blob is the SHA-256 alone, and
     * null follows it.
     */
    public byte @Nullable [] next() {
        if (remainingBytes == 0) {
            if (hasMore()) {
                throw new IllegalStateException("the backup is longer than it was measured");
            }
            boolean last = !hashWritten;
            hashWritten = true;
            return last ? sha256.digest() : null;
        }
        byte[] blob = new byte[(int) Math.min(BLOB_BYTES, remainingBytes)];
        int filled = 0;
        while (filled < blob.length) {
            if (!hasMore()) {
                throw new IllegalStateException("the backup is shorter than it was measured");
            }
            int bytes = Math.min(blob.length - filled, pending.remaining());
            pending.get(blob, filled, bytes);
            filled += bytes;
        }
        remainingBytes -= blob.length;
        sha256.update(blob);
        return blob;
    }

    private boolean hasMore() {
        while (!pending.hasRemaining() && contents.hasNext()) {
            pending = contents.next();
        }
        return pending.hasRemaining();
    }
}
