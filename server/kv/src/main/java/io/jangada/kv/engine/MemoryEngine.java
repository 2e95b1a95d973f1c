package io.jangada.kv.engine;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;

/**
 * An engine on the heap that remembers which of its writes are not durable yet, so that {@link
 * MemoryEngineDirectory#crash} can undo them. One lock guards everything.
 */
final class MemoryEngine implements StorageEngine {
    /** Marks a record with a bad checksum, by its identity. */
    private static final byte[] BAD_RECORD = new byte[0];

    /** The record that a write replaced; {@code value} is null if there was none. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Undo(Table table, byte[] key, byte @Nullable [] value) {}

    private record PendingFlush(long batches, CompletableFuture<Void> future) {}

    private final MemoryTables tables;
    private final MemoryEngineDirectory directory;

    /** For each batch that is not durable, oldest first, how to undo it. */
    private final ArrayDeque<List<Undo>> unflushed = new ArrayDeque<>();

    private final ArrayDeque<PendingFlush> flushes = new ArrayDeque<>();
    private final List<Scan> scans = new ArrayList<>();
    private long writtenBatches;

    /** The first bad record that was read. Unlike {@link #failure}, it fails no other call. */
    private @Nullable EngineException damage;

    private boolean closed;
    private @Nullable EngineException failure;

    /** A scan in progress. It reads a copy of its remaining records once its table is written. */
    private static final class Scan {
        final Table table;
        NavigableMap<byte[], byte[]> rest;
        boolean copied;

        Scan(Table table, NavigableMap<byte[], byte[]> rest) {
            this.table = table;
            this.rest = rest;
        }
    }

    MemoryEngine(MemoryTables tables, MemoryEngineDirectory directory) {
        this.tables = tables;
        this.directory = directory;
    }

    MemoryTables tables() {
        return tables;
    }

    synchronized MemoryTables copyTables() {
        return tables.copy();
    }

    @Override
    public synchronized byte @Nullable [] get(Table table, byte[] key) {
        requireUsable();
        directory.requireReadable(table);
        return requireReadable(tables.of(table).get(key));
    }

    @Override
    public void scan(Table table, byte[] from, byte @Nullable [] to, Visitor visitor) {
        Scan scan = startScan(table, from, to);
        try {
            Map.Entry<byte[], byte[]> next = advance(scan);
            while (next != null && visitor.visit(next.getKey(), next.getValue())) {
                next = advance(scan);
            }
        } finally {
            synchronized (this) {
                scans.remove(scan);
            }
        }
    }

    private synchronized Scan startScan(Table table, byte[] from, byte @Nullable [] to) {
        requireUsable();
        NavigableMap<byte[], byte[]> rest = tables.of(table).tailMap(from, true);
        if (to != null) {
            rest =
                    Arrays.compareUnsigned(from, to) < 0
                            ? rest.headMap(to, false)
                            : MemoryTables.newTable();
        }
        Scan scan = new Scan(table, rest);
        scans.add(scan);
        return scan;
    }

    private synchronized Map.@Nullable Entry<byte[], byte[]> advance(Scan scan) {
        Map.Entry<byte[], byte[]> next = scan.rest.firstEntry();
        if (next != null) {
            var _ = requireReadable(next.getValue());
            scan.rest = scan.rest.tailMap(next.getKey(), false);
        }
        return next;
    }

    @Override
    public EngineReader cached() {
        return new EngineReader() {
            @Override
            public byte @Nullable [] get(Table table, byte[] key) {
                directory.requireCached();
                return MemoryEngine.this.get(table, key);
            }

            @Override
            public void scan(Table table, byte[] from, byte @Nullable [] to, Visitor visitor) {
                directory.requireCached();
                MemoryEngine.this.scan(table, from, to, visitor);
            }
        };
    }

    @Override
    public synchronized void write(WriteBatch batch) {
        requireUsable();
        List<Undo> undo = new ArrayList<>();
        for (WriteBatch.Write write : batch.writes()) {
            isolateScans(write.table());
            byte[] old = tables.set(write.table(), write.key(), write.value());
            undo.add(new Undo(write.table(), write.key(), old));
        }
        unflushed.add(undo);
        writtenBatches++;
    }

    private void isolateScans(Table table) {
        for (Scan scan : scans) {
            if (scan.table == table && !scan.copied) {
                NavigableMap<byte[], byte[]> copy = MemoryTables.newTable();
                copy.putAll(scan.rest);
                scan.rest = copy;
                scan.copied = true;
            }
        }
    }

    @Override
    public CompletableFuture<Void> flush() {
        CompletableFuture<Void> future = new CompletableFuture<>();
        synchronized (this) {
            requireUsable();
            flushes.add(new PendingFlush(writtenBatches, future));
        }
        if (!directory.delaysFlushes()) {
            completeFlushes();
        }
        return future;
    }

    /** Completes the flushes that were started; returns whether there were any. */
    boolean completeFlushes() {
        List<PendingFlush> done;
        synchronized (this) {
            done = List.copyOf(flushes);
            flushes.clear();
            done.forEach(flush -> makeDurable(flush.batches()));
        }
        done.forEach(flush -> flush.future().complete(null));
        return !done.isEmpty();
    }

    synchronized void flushNow() {
        requireUsable();
        makeDurable(writtenBatches);
    }

    private void makeDurable(long batches) {
        while (unflushed.size() > writtenBatches - batches) {
            unflushed.removeFirst();
        }
    }

    synchronized int unflushedBatches() {
        return unflushed.size();
    }

    /** Undoes all unflushed batches but the oldest {@code surviving}. */
    synchronized void loseUnflushed(int surviving) {
        while (unflushed.size() > surviving) {
            for (Undo undo : unflushed.removeLast().reversed()) {
                var _ = tables.set(undo.table(), undo.key(), undo.value());
            }
        }
        unflushed.clear();
    }

    @Override
    public CompletableFuture<Void> reclaimSpace() {
        return flush();
    }

    @Override
    public synchronized Checkpoint checkpoint() {
        verify();
        flushNow();
        return tables.checkpoint();
    }

    @Override
    public synchronized void verify() {
        requireUsable();
        for (Table table : Table.values()) {
            tables.of(table).values().forEach(this::requireReadable);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private byte @Nullable [] requireReadable(byte @Nullable [] value) {
        if (value == BAD_RECORD) {
            damage = EngineException.corruption("a record has a bad checksum", null);
            throw damage;
        }
        return value;
    }

    synchronized boolean corruptRecord(Table table, int number) {
        List<byte[]> keys = List.copyOf(tables.of(table).keySet());
        return !keys.isEmpty()
                && tables.set(table, keys.get(Math.floorMod(number, keys.size())), BAD_RECORD)
                        != null;
    }

    /** The failure that also keeps the engine from being opened again. */
    synchronized @Nullable EngineException permanentFailure() {
        return failure;
    }

    @Override
    public synchronized @Nullable EngineException failure() {
        return failure == null ? damage : failure;
    }

    synchronized void fail(EngineException cause) {
        failure = cause;
    }

    @Override
    public boolean isDiskFull() {
        return false;
    }

    @Override
    public synchronized long diskBytes() {
        return tables.bytes();
    }

    synchronized boolean isClosed() {
        return closed;
    }

    private void requireUsable() {
        if (failure != null) {
            throw failure;
        }
        if (closed) {
            throw closedException();
        }
    }

    private static EngineException closedException() {
        return EngineException.failure("the storage engine is closed", null);
    }

    @Override
    public void close() {
        List<PendingFlush> abandoned;
        synchronized (this) {
            closed = true;
            abandoned = List.copyOf(flushes);
            flushes.clear();
        }
        abandoned.forEach(flush -> flush.future().completeExceptionally(closedException()));
    }
}
