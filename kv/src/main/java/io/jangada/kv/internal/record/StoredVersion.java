package io.jangada.kv.internal.record;

import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Value;
import io.jangada.kv.internal.mvcc.KeyVersion;

import org.jspecify.annotations.Nullable;

/**
 * A version in an engine.
 *
 * @param id numbers the versions of an engine from 1, in the order in which it received them
 * @param hasPrevious whether it replaced a version or tombstone that was still stored
 * @param value null if it has not been read
 */
public record StoredVersion(
        Key key,
        long id,
        long createRevision,
        long modRevision,
        long version,
        long lease,
        int valueSize,
        boolean hasPrevious,
        @Nullable Value value)
        implements KeyVersion.Unloaded {

    public static StoredVersion of(KeyValue pair, long id, boolean hasPrevious) {
        return new StoredVersion(
                pair.key(),
                id,
                pair.createRevision(),
                pair.modRevision(),
                pair.version(),
                pair.lease(),
                pair.value().size(),
                hasPrevious,
                pair.value());
    }

    @Override
    public boolean isTombstone() {
        return version == 0;
    }

    /** Whether the value is part of the version's records, and has none of its own. */
    public boolean isInline() {
        return Records.isInline(valueSize);
    }

    public StoredVersion with(@Nullable Value loaded) {
        return new StoredVersion(
                key,
                id,
                createRevision,
                modRevision,
                version,
                lease,
                valueSize,
                hasPrevious,
                loaded);
    }
}
