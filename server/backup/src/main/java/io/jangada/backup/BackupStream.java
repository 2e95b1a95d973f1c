package io.jangada.backup;

import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

/** The bytes of a backup file of either format, cut into the messages of the Snapshot call. */
public interface BackupStream {
    /** The size of one message, as in etcd. */
    int BLOB_BYTES = 32 << 10;

    /** The size of the SHA-256 that ends the file. */
    int HASH_BYTES = 32;

    /** The number of bytes still to come, without the trailing SHA-256. */
    long remainingBytes();

    /** Returns the length of the record that the last blob has ended in, if it is on the heap. */
    default int currentRecordBytes() {
        return 0;
    }

    /**
     * Returns the next blob of at most {@link #BLOB_BYTES}. The last blob is the SHA-256 alone, and
     * null follows it.
     */
    @Nullable Bytes next();
}
