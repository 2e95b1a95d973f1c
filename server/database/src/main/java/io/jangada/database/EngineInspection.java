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
 *
 * @param position the last log entry that the engine contains
 * @param keys the number of live keys
 * @param records see {@link DurableDatabase#records}
 */
public record EngineInspection(
        Position position,
        long revision,
        long keys,
        Histories histories,
        SortedMap<String, Bytes> records) {
    /**
     * Reads the records that a start reads, but not the keys.
     *
     * @throws io.jangada.kv.engine.EngineException if they are corrupt, or the engine fails
     */
    public static EngineInspection of(StorageEngine engine) {
        DatabaseEngine opened = DatabaseEngine.open(engine, () -> Store.openReadOnly(engine, 0));
        var _ = opened.readAuth();
        Store store = opened.store();
        return new EngineInspection(
                opened.position(),
                store.revision(),
                store.keys(),
                store.histories(),
                Collections.unmodifiableSortedMap(opened.readOwnerRecords()));
    }
}
