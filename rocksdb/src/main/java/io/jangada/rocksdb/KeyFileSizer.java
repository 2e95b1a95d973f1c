package io.jangada.rocksdb;

import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;

import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;

import java.lang.System.Logger.Level;

/**
 * Makes the files of {@link Table#KEYS} small once the engine has met many long keys, until it is
 * closed. A long key can fill an index partition by itself, and a flush or a compaction holds
 * several copies of each partition outside the cache until the file is complete. Thread-safe.
 */
final class KeyFileSizer {
    private static final System.Logger LOG = System.getLogger(KeyFileSizer.class.getName());
    private static final int MEMORY_DIVISOR = 24;

    private final NativeDatabase database;
    private final long fileBytes;
    private long unflushedBytes;
    private boolean shrunk;

    KeyFileSizer(NativeDatabase database, long memoryBytes) {
        this.database = database;
        this.fileBytes =
                Math.min(
                        memoryBytes / MEMORY_DIVISOR, RocksDbOptions.writeBufferBytes(memoryBytes));
    }

    void beforeWrite(WriteBatch batch) {
        for (WriteBatch.Write write : batch.writes()) {
            if (write.key().length > LongKeyLimit.SHORT_KEY_BYTES_MAX
                    && write.table() == Table.KEYS) {
                addUnflushed(write.key().length);
            }
        }
    }

    private synchronized void addUnflushed(int bytes) {
        unflushedBytes += bytes;
        if (unflushedBytes > fileBytes / 2) {
            shrink();
        }
    }

    synchronized void onFlushed() {
        unflushedBytes = 0;
    }

    synchronized void shrink() {
        if (shrunk || !database.tryAcquire()) {
            return;
        }
        shrunk = true;
        try {
            database.db.setOptions(
                    database.family(Table.KEYS),
                    MutableColumnFamilyOptions.builder()
                            .setWriteBufferSize(fileBytes)
                            .setTargetFileSizeBase(
                                    Math.min(fileBytes, RocksDbOptions.KEY_FILE_BYTES))
                            .build());
        } catch (RocksDBException error) {
            LOG.log(
                    Level.WARNING,
                    "cannot save the file size for long keys in "
                            + database.directory
                            + ": "
                            + error.getMessage());
        } finally {
            database.release();
        }
    }
}
