package io.jangada.rocksdb;

import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.EngineReader;
import io.jangada.kv.engine.NotCachedException;
import io.jangada.kv.engine.Table;

import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;

/** The reads of an engine, either from anywhere or only from memory. */
abstract class RocksDbReader implements EngineReader {

    /** A seek without a bound gives up after this many deleted records. */
    private static final int SKIPPED_RECORDS_MAX = 16;

    /**
     * A batch pins a block for each key, and any block may also hold a value of the largest size.
     */
    private static final int BATCH_KEYS_MAX = 16;

    /** JNI allocates an array slowly, so a scan copies keys and values up to this size twice. */
    private static final int SCRATCH_BYTES = 512;

    /** An iterator and each of its seeks cost about as much as this many gets save. */
    private static final int ADJACENT_KEYS_MIN = 4;

    /** A seek costs about as much as this many steps. */
    private static final int STEPS_MAX = 8;

    /** Holds the values that a store keeps in key order. */
    private static final int ADJACENT_SCRATCH_BYTES = 4096;

    private static final Semaphore BATCHES = new Semaphore(2);

    final NativeDatabase database;
    final ReadLimiter limiter;
    private final boolean mayWait;

    RocksDbReader(NativeDatabase database, ReadLimiter limiter, boolean mayWait) {
        this.database = database;
        this.limiter = limiter;
        this.mayWait = mayWait;
    }

    /** Notes an error of the engine, and returns the exception to throw. */
    abstract EngineException record(RocksDBException error);

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        begin();
        try {
            return database.has(table)
                    ? database.db.get(database.family(table), options(), key)
                    : null;
        } catch (RocksDBException error) {
            throw translate(error);
        } finally {
            end();
        }
    }

    @Override
    public List<byte @Nullable []> getAll(Table table, List<byte[]> keys) {
        if (!database.has(table) || !BATCHES.tryAcquire()) {
            return EngineReader.super.getAll(table, keys);
        }
        try {
            List<byte @Nullable []> values = new ArrayList<>(keys.size());
            while (values.size() < keys.size()) {
                int end = Math.min(keys.size(), values.size() + BATCH_KEYS_MAX);
                for (byte[] value : multiGet(table, keys.subList(values.size(), end))) {
                    // RocksDB's Java binding returns null for an error too.
                    values.add(value != null ? value : get(table, keys.get(values.size())));
                }
            }
            return values;
        } finally {
            BATCHES.release();
        }
    }

    @Override
    public List<byte @Nullable []> getAdjacent(Table table, List<byte[]> keys) {
        List<byte @Nullable []> values = new ArrayList<>(keys.size());
        if (keys.size() >= ADJACENT_KEYS_MIN && database.has(table)) {
            walk(table, keys, values);
        }
        // Gets also tell an error in a wanted record from one between them.
        values.addAll(getAll(table, keys.subList(values.size(), keys.size())));
        return values;
    }

    /** Adds the values of the first keys, until one is not found or they prove to be far apart. */
    private void walk(Table table, List<byte[]> keys, List<byte @Nullable []> values) {
        begin();
        try (ReadOptions limited = new ReadOptions(options());
                RocksIterator records =
                        database.db.newIterator(
                                database.family(table),
                                limited.setMaxSkippableInternalKeys(SKIPPED_RECORDS_MAX))) {
            byte[] scratch = new byte[ADJACENT_SCRATCH_BYTES];
            int seeks = 0;
            for (byte[] key : keys) {
                if (key.length >= SCRATCH_BYTES) {
                    return;
                }
                if (seeks == 0 || !stepTo(records, key, scratch)) {
                    if (seeks++ > 1 + values.size() / ADJACENT_KEYS_MIN) {
                        return;
                    }
                    records.seek(key);
                    if (!records.isValid() || compareKey(records, key, scratch) != 0) {
                        return;
                    }
                }
                int size = records.value(scratch);
                values.add(size <= scratch.length ? Arrays.copyOf(scratch, size) : records.value());
            }
        } finally {
            end();
        }
    }

    /** Moves a valid iterator forward, and returns whether it has met {@code key} nearby. */
    private boolean stepTo(RocksIterator records, byte[] key, byte[] scratch) {
        int order = -1;
        for (int steps = 0; order < 0 && steps < STEPS_MAX; steps++) {
            records.next();
            order = records.isValid() ? compareKey(records, key, scratch) : 1;
        }
        return order == 0;
    }

    /** {@code key} must be shorter than {@code scratch}, which may cut the iterator's key. */
    private int compareKey(RocksIterator records, byte[] key, byte[] scratch) {
        int size = records.key(scratch);
        limiter.observeKey(size);
        return Arrays.compareUnsigned(
                scratch, 0, Math.min(size, scratch.length), key, 0, key.length);
    }

    private List<byte[]> multiGet(Table table, List<byte[]> keys) {
        begin();
        try {
            return database.db.multiGetAsList(
                    options(), Collections.nCopies(keys.size(), database.family(table)), keys);
        } catch (RocksDBException error) {
            throw translate(error);
        } finally {
            end();
        }
    }

    @Override
    public void scan(Table table, byte[] from, byte @Nullable [] to, Visitor visitor) {
        begin();
        try {
            if (!database.has(table)) {
                return;
            }
            if (to == null) {
                scan(table, from, options(), visitor);
            } else if (Arrays.compareUnsigned(from, to) < 0) {
                // The bound keeps the iterator from walking over deleted records after the range.
                try (Slice end = new Slice(to);
                        ReadOptions bounded = new ReadOptions(options())) {
                    scan(table, from, bounded.setIterateUpperBound(end), visitor);
                }
            }
        } catch (RocksDBException error) {
            throw translate(error);
        } finally {
            end();
        }
    }

    private void scan(Table table, byte[] from, ReadOptions bounded, Visitor visitor)
            throws RocksDBException {
        try (RocksIterator records = database.db.newIterator(database.family(table), bounded)) {
            byte[] scratch = new byte[SCRATCH_BYTES];
            for (records.seek(from); records.isValid(); records.next()) {
                int size = records.key(scratch);
                limiter.observeKey(size);
                byte[] key = size <= SCRATCH_BYTES ? Arrays.copyOf(scratch, size) : records.key();
                size = records.value(scratch);
                byte[] value =
                        size <= SCRATCH_BYTES ? Arrays.copyOf(scratch, size) : records.value();
                if (!visitor.visit(key, value)) {
                    return;
                }
                if (database.isClosing()) {
                    throw RocksDbErrors.closed(database.directory);
                }
            }
            records.status(); // an error also ends the iteration
        }
    }

    @Override
    public List<byte @Nullable []> firstOfEach(Table table, List<byte[]> from, List<byte[]> to) {
        if (!database.has(table)) {
            return EngineReader.super.firstOfEach(table, from, to);
        }
        List<byte @Nullable []> values = new ArrayList<>(from.size());
        begin();
        try (ReadOptions limited = new ReadOptions(options());
                RocksIterator records =
                        database.db.newIterator(
                                database.family(table),
                                limited.setMaxSkippableInternalKeys(SKIPPED_RECORDS_MAX))) {
            for (int i = 0; i < from.size(); i++) {
                records.seek(from.get(i));
                if (records.isValid()) {
                    values.add(
                            Arrays.compareUnsigned(records.key(), to.get(i)) < 0
                                    ? records.value()
                                    : null);
                } else {
                    // A scan of this range alone tells an error in it from one beyond it.
                    values.addAll(
                            EngineReader.super.firstOfEach(
                                    table, from.subList(i, i + 1), to.subList(i, i + 1)));
                }
            }
            return values;
        } finally {
            end();
        }
    }

    private ReadOptions options() {
        return mayWait ? database.reading : database.readingCached;
    }

    private void begin() {
        limiter.enter(mayWait);
        try {
            database.acquire();
        } catch (RuntimeException closed) {
            limiter.exit();
            throw closed;
        }
    }

    private void end() {
        database.release();
        limiter.exit();
    }

    private RuntimeException translate(RocksDBException error) {
        return RocksDbErrors.isIncomplete(error) ? new NotCachedException() : record(error);
    }
}
