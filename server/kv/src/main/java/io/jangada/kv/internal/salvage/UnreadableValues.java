package io.jangada.kv.internal.salvage;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Value;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.internal.disk.KeyVersions;
import io.jangada.kv.internal.disk.VersionStorage;
import io.jangada.kv.internal.mvcc.SizeAccounting;
import io.jangada.kv.internal.record.StoredVersion;
import io.jangada.kv.store.Store;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Finds the values that a store on disk cannot read, and overwrites them with copies. A key and a
 * revision identify one value in all replicas. The search pins nothing, so commands may run between
 * calls. Only the store's writer may use this. The methods throw {@link EngineException} if the
 * table of keys is corrupt too.
 */
public final class UnreadableValues {
    /** The value of {@code size} bytes that {@code revision} gave to {@code key}. */
    public record ValueId(Key key, long revision, int size) {}

    private final Store store;
    private final VersionStorage storage;

    /** Where the search continues; null after its end. */
    private @Nullable Key nextKey = Key.EMPTY;

    private long nextRevision;

    /** Starts a search at the first key. */
    public UnreadableValues(Store store) {
        this.store = store;
        this.storage = store.history().storage();
    }

    /** Checks about {@code bytes} of further versions, and returns the unreadable ones. */
    public List<ValueId> search(long bytes) {
        List<ValueId> found = new ArrayList<>();
        Key from = nextKey;
        if (from == null) {
            return found;
        }
        long done = 0;
        for (KeyVersions history : storage.reader().in(KeyRange.from(from))) {
            Key key = history.newest().key();
            long previous = key.equals(from) ? nextRevision : 0;
            nextKey = key;
            nextRevision = previous;
            if (done >= bytes) {
                return found;
            }
            long oldest = Math.max(store.compactRevision(), previous);
            for (KeyVersion version : history.retainedVersions(oldest, store.revision())) {
                if (done >= bytes && version.modRevision() > previous) {
                    nextRevision = version.modRevision();
                    return found;
                }
                previous = version.modRevision();
                ValueId id = new ValueId(key, previous, version.valueSize());
                if (!isReadable((StoredVersion) version) && isUnreadable(id)) {
                    found.add(id);
                }
                done += SizeAccounting.cost(version);
            }
            done += SizeAccounting.OVERHEAD;
        }
        nextKey = null;
        return found;
    }

    /** Whether {@link #search} has passed the last key. */
    public boolean isSearchComplete() {
        return nextKey == null;
    }

    /** Whether the store still needs that value, and cannot read it. */
    public boolean isUnreadable(ValueId id) {
        StoredVersion version = find(id);
        return version != null && !isReadable(version);
    }

    /**
     * Stores {@code copy} as that value, unless a compaction has discarded it.
     *
     * @throws IllegalArgumentException if the copy has another size
     */
    public void overwrite(ValueId id, Value copy) {
        if (copy.size() != id.size()) {
            throw new IllegalArgumentException(
                    "the copy has " + copy.size() + " bytes, expected " + id.size());
        }
        StoredVersion version = find(id);
        if (version != null && !version.isInline()) {
            storage.overwriteValue(version, copy);
        }
    }

    private @Nullable StoredVersion find(ValueId id) {
        KeyVersions history = storage.reader().get(id.key());
        long revision = Math.max(id.revision(), store.compactRevision());
        return history != null
                        && history.at(revision) instanceof StoredVersion version
                        && version.modRevision() == id.revision()
                        && version.valueSize() == id.size()
                ? version
                : null;
    }

    /** Reads past the cache of newest versions, which may evict its copy at any time. */
    private boolean isReadable(StoredVersion version) {
        if (version.isInline()) {
            return true;
        }
        try {
            byte[] value = storage.values().get(storage.buffered(), version);
            return value != null && value.length == version.valueSize();
        } catch (EngineException failure) {
            failure.throwUnlessCorruption();
            return false;
        }
    }
}
