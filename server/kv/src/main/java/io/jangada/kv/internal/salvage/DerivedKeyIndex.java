package io.jangada.kv.internal.salvage;

import io.jangada.kv.Value;
import io.jangada.kv.engine.EngineReader;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.Table;
import io.jangada.kv.internal.disk.HeadCache;
import io.jangada.kv.internal.disk.VersionReader;
import io.jangada.kv.internal.disk.VersionStorage;
import io.jangada.kv.internal.record.RecordCursor;
import io.jangada.kv.internal.record.Records;
import io.jangada.kv.internal.record.Records.Change;
import io.jangada.kv.internal.record.Records.Position;
import io.jangada.kv.internal.record.StoredVersion;
import io.jangada.kv.internal.record.WriteBuffer;
import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreSnapshot;

import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a store on disk whose table of keys is corrupt. The changes hold every version too,
 * so the table is derived from them, into a scratch engine. Only the store's writer may use this.
 */
public final class DerivedKeyIndex implements AutoCloseable {
    private final VersionStorage storage;
    private final StorageEngine scratch;
    private final Records records;
    private final WriteBuffer buffer;
    private final EngineReader keys;
    private final RecordCursor changes;
    private final StoreSnapshot snapshot;
    private boolean closed;

    /**
     * Takes the snapshot. The store collects no garbage until {@link #close}, as that could delete
     * a tombstone after its key's last version was indexed.
     *
     * @param scratch an empty engine, which {@link #close} closes
     */
    public DerivedKeyIndex(Store store, StorageEngine scratch) {
        this.storage = store.history().storage();
        this.scratch = scratch;
        this.records = new Records(storage.corruption());
        this.buffer = new WriteBuffer(scratch, storage.memory().writeBufferBytes());
        this.keys = buffer.over(scratch);
        this.changes =
                new RecordCursor(
                        storage.buffered(),
                        Table.CHANGES,
                        new byte[0],
                        Position.startOf(store.revision() + 1).key(),
                        storage.memory().readAheadBytes());
        this.snapshot =
                store.snapshot()
                        .reopen(pin ->
                                new VersionReader(
                                        storage, new Tables(), records, new HeadCache(0), pin));
        storage.holdCollector();
    }

    /** Indexes about {@code bytes} of changes, and returns whether the index is complete. */
    public boolean step(long bytes) {
        for (long done = 0; done < bytes; ) {
            RecordCursor.Entry record = changes.poll();
            if (record == null) {
                return true;
            }
            Position position = records.position(record.key());
            if (!position.isSummary() && !position.isCopy()) {
                index(records.change(position, record.value()));
            }
            done += record.key().length + record.value().length;
        }
        return false;
    }

    private void index(Change change) {
        StoredVersion version = change.version().withPreviousApart();
        StoredVersion replaced = change.replaced();
        byte[] headKey = Records.headKey(version.key());
        byte[] head = replaced == null ? null : keys.get(Table.KEYS, headKey);
        if (head != null) {
            buffer.put(Table.KEYS, Records.historyKey(version), head);
        } else if (replaced != null && replaced.isTombstone()) {
            // Garbage collection deletes a tombstone's change before the record that replaced it.
            buffer.put(
                    Table.KEYS,
                    Records.historyKey(version),
                    Records.encode(replaced.with(Value.EMPTY)));
        }
        buffer.put(Table.KEYS, headKey, Records.encode(version));
        buffer.writeIfFull();
    }

    /** The snapshot, whose versions may be read once {@link #step} has returned true. */
    public StoreSnapshot snapshot() {
        return snapshot;
    }

    /** Closes the snapshot and the scratch engine. Idempotent. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            storage.releaseCollector();
            snapshot.close();
            scratch.close();
        }
    }

    /** The store's tables, with the derived keys in place of its own. */
    private final class Tables implements EngineReader {
        private EngineReader of(Table table) {
            return table == Table.KEYS ? keys : storage.buffered();
        }

        @Override
        public byte @Nullable [] get(Table table, byte[] key) {
            return of(table).get(table, key);
        }

        @Override
        public void scan(Table table, byte[] from, byte @Nullable [] to, Visitor visitor) {
            of(table).scan(table, from, to, visitor);
        }
    }
}
