package io.jangada.database;

import io.jangada.database.internal.engine.DatabaseEngine;
import io.jangada.kv.Histories;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.store.Store;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.raft.Bytes;

import java.util.Collections;
import java.util.SortedMap;

/**
 * What {@link DurableDatabase#open} would find in an engine, read without writing to it. Immutable.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class EngineInspection {
    private final Position position;
    private final long revision;
    private final long keys;
    private final Histories histories;
    private final SortedMap<String, Bytes> records;

    /**
     * Reads the records that a start reads, but not the keys.
     *
     * @throws io.jangada.kv.engine.EngineException if they are corrupt, or the engine fails
     */
    public EngineInspection(StorageEngine engine) {
        DatabaseEngine opened = DatabaseEngine.open(engine, () -> Store.openReadOnly(engine, 0));
        var _ = opened.readAuth();
        this.position = opened.position();
        this.revision = opened.store().revision();
        this.keys = opened.store().keys();
        this.histories = opened.store().histories();
        this.records = Collections.unmodifiableSortedMap(opened.readOwnerRecords());
    }

    /** The last log entry that the engine contains. */
    public Position position() {
        return position;
    }

    /** The store's revision. */
    public long revision() {
        return revision;
    }

    public Histories histories() {
        return histories;
    }

    /** The number of live keys. */
    public long keys() {
        return keys;
    }

    /** See {@link DurableDatabase#records}. */
    public SortedMap<String, Bytes> records() {
        return records;
    }
}
