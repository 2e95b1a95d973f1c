package io.jangada.kv.internal.record;

import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.EngineReader;
import io.jangada.kv.engine.Table;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;

/**
 * Walks a key range of a table as a series of short scans, so that it holds nothing in the engine
 * between calls and need not be closed. The scans start small and grow. Used by one thread.
 */
public final class RecordCursor {

    private static final int FIRST_SCAN_RECORDS = 16;
    private static final int SCAN_RECORDS_MAX = 2048;
    private static final int FORK_RECORDS = 4;

    /** The heap of a record beyond its bytes. */
    private static final int RECORD_OVERHEAD = 64;

    @SuppressWarnings("ArrayRecordComponent")
    public record Entry(byte[] key, byte[] value) {}

    private final EngineReader reader;
    private final Table table;
    private final ArrayDeque<Entry> ahead = new ArrayDeque<>(FORK_RECORDS);
    private long scanBytesMax;
    private int scanRecords = FIRST_SCAN_RECORDS;

    /** Where the next scan starts, and where all end; null for the end of the table. */
    private byte[] from;

    private byte @Nullable [] to;
    private boolean ended;
    private long scannedBytes;

    public RecordCursor(
            EngineReader reader,
            Table table,
            byte[] from,
            byte @Nullable [] to,
            long scanBytesMax) {
        this.reader = reader;
        this.table = table;
        this.from = from;
        this.to = to;
        this.scanBytesMax = scanBytesMax;
    }

    /** The next record; null at the end of the range. */
    public @Nullable Entry peek() {
        if (ahead.isEmpty() && !ended) {
            scan();
        }
        return ahead.peek();
    }

    /** Returns the next record and moves past it; null at the end of the range. */
    public @Nullable Entry poll() {
        return peek() == null ? null : ahead.poll();
    }

    /** Takes up to {@code countMax} records with at most one scan; none at the end of the range. */
    public List<Entry> pollBatch(int countMax) {
        int count = peek() == null ? 0 : Math.min(countMax, ahead.size());
        List<Entry> batch = new ArrayList<>(count);
        while (batch.size() < count) {
            batch.add(ahead.remove());
        }
        return batch;
    }

    private void scan() {
        scannedBytes = 0;
        try {
            reader.scan(table, from, to, this::add);
        } catch (RuntimeException failure) {
            if (failure instanceof EngineException engine
                    && engine.isCorruption()
                    && !ahead.isEmpty()) {
                from = after(ahead.getLast()); // The caller may stop before the damage.
                return;
            }
            ahead.clear();
            throw failure;
        }
        ended = hasRoom();
        if (!ahead.isEmpty()) {
            from = after(ahead.getLast());
        }
        scanRecords = Math.min(4 * scanRecords, SCAN_RECORDS_MAX);
    }

    private boolean add(byte[] key, byte[] value) {
        ahead.add(new Entry(key, value));
        scannedBytes += RECORD_OVERHEAD + (long) key.length + value.length;
        return hasRoom();
    }

    private boolean hasRoom() {
        return ahead.size() < scanRecords && scannedBytes <= scanBytesMax;
    }

    private static byte[] after(Entry record) {
        return Arrays.copyOf(record.key, record.key.length + 1);
    }

    /** Moves the end of the range further out. */
    public void extendTo(byte[] end) {
        to = end;
        ended = false;
    }

    /** Makes the first scan read as many records as the caller expects to need. */
    public RecordCursor startWith(int records) {
        scanRecords = records;
        return this;
    }

    /** Makes this cursor read ahead as one of {@code cursors} that share the memory of one. */
    public void shareReadAhead(int cursors) {
        scanBytesMax /= cursors;
    }

    /** Returns an independent cursor at the same position, which has read little ahead. */
    public RecordCursor fork() {
        RecordCursor fork = new RecordCursor(reader, table, from, to, scanBytesMax);
        Iterator<Entry> records = ahead.iterator();
        while (records.hasNext() && fork.ahead.size() < FORK_RECORDS) {
            fork.ahead.add(records.next());
        }
        if (records.hasNext()) {
            fork.from = records.next().key;
        }
        return fork;
    }

    /** The remaining records, decoded. */
    public <T> Iterator<T> map(Function<Entry, T> decode) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return peek() != null;
            }

            @Override
            public T next() {
                Entry record = poll();
                if (record == null) {
                    throw new NoSuchElementException();
                }
                return decode.apply(record);
            }
        };
    }
}
