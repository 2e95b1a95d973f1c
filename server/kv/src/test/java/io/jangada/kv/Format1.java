package io.jangada.kv;

import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.internal.record.Records;

import java.util.Arrays;

/** Makes stores to migrate. {@code ReleasedDataTest} has the files that releases wrote. */
final class Format1 {
    private Format1() {}

    /**
     * Puts every value under its id, and marks the commit record. No store may be using the engine.
     */
    static void convert(StorageEngine engine) {
        byte[] commit = engine.get(Table.METADATA, Records.COMMIT_KEY);
        if (commit == null) {
            return;
        }
        WriteBatch batch = new WriteBatch();
        engine.scan(
                Table.ORDERED_VALUES,
                new byte[0],
                null,
                (key, value) -> {
                    batch.put(
                            Table.VALUES,
                            Arrays.copyOfRange(key, key.length - Long.BYTES, key.length),
                            value);
                    batch.delete(Table.ORDERED_VALUES, key);
                    return true;
                });
        byte[] marked = commit.clone();
        marked[0] = 1;
        batch.put(Table.METADATA, Records.COMMIT_KEY, marked);
        batch.delete(Table.METADATA, Records.MIGRATION_KEY);
        engine.write(batch);
        engine.flush().join();
    }
}
