package io.jangada.database.internal.salvage;

import io.jangada.database.internal.engine.DatabaseEngine;
import io.jangada.database.internal.engine.StoreCopy;
import io.jangada.kv.KeyValue;
import io.jangada.kv.engine.EngineDirectory;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.internal.salvage.DerivedKeyIndex;
import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreSnapshot;

import org.jspecify.annotations.Nullable;

/**
 * One attempt to copy a damaged store into a new engine. It reads all versions before it writes
 * any, so that a futile attempt takes no disk space. Owned by the apply thread.
 */
final class SalvageAttempt implements AutoCloseable {
    /** What reading a version costs besides its bytes. */
    private static final int VERSION_BYTES = 256;

    /** The tables that an attempt reads besides the values. None reads a compacted value. */
    enum Source {
        KEYS_AND_CHANGES,
        CHANGES,
        /** This puts the events within each past revision into key order. */
        KEYS
    }

    final Source source;
    final StoreCopy copy;
    private final @Nullable DerivedKeyIndex index;
    private final StoreSnapshot trial;
    private boolean readable;

    SalvageAttempt(Store store, Source source, EngineDirectory directory, long cacheBytes) {
        this.source = source;
        StorageEngine target = directory.create();
        this.index =
                source == Source.CHANGES ? new DerivedKeyIndex(store, directory.create()) : null;
        StoreSnapshot snapshot = index == null ? store.snapshot() : index.snapshot();
        this.trial = snapshot.reopen();
        this.copy = new StoreCopy(snapshot, target, cacheBytes);
        if (source == Source.KEYS) {
            copy.skipEventOrders();
        }
    }

    /** Does about {@code bytes} of work, and returns whether the copy has caught up. */
    boolean step(long bytes) {
        if (index != null && !index.step(bytes)) {
            return false;
        }
        for (long done = 0; !readable && done < bytes; ) {
            KeyValue version = trial.next();
            readable = version == null;
            if (version != null) {
                done += (long) VERSION_BYTES + version.key().size() + version.value().size();
            }
        }
        return readable && copy.step(bytes);
    }

    DatabaseEngine finish(Store original) {
        closeIndex();
        return copy.finish(original);
    }

    private void closeIndex() {
        if (index != null) {
            index.close();
        }
    }

    /** Abandons the attempt and deletes what it has written. */
    @Override
    public void close() {
        closeIndex();
        copy.close();
    }
}
