package io.jangada.kv.internal.record;

import io.jangada.kv.Key;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Value;

import org.jspecify.annotations.Nullable;

/**
 * A version in an engine.
 *
 * @param id numbers the versions of an engine from 1, in the order in which it received them
 * @param older the encoded versions that follow this one in its record of {@code KEYS}; null if
 *     there are none, or if it was read from a change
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
        Previous previous,
        @Nullable Value older,
        @Nullable Value value)
        implements KeyVersion {

    /** Where {@code KEYS} has the version or tombstone that a version replaced. */
    public enum Previous {
        /** It replaced none that was still stored. */
        NONE,
        /** First in the record under {@link Records#historyKey}. */
        APART,
        /** Next in the same record. Only format 2 has this. */
        NEXT
    }

    /** A version whose place among those of its key is of no interest. */
    static StoredVersion alone(
            Key key,
            long id,
            long createRevision,
            long modRevision,
            long version,
            long lease,
            int valueSize,
            @Nullable Value value) {
        return new StoredVersion(
                key,
                id,
                createRevision,
                modRevision,
                version,
                lease,
                valueSize,
                Previous.NONE,
                null,
                value);
    }

    @Override
    public boolean isTombstone() {
        return version == 0;
    }

    public boolean hasPrevious() {
        return previous != Previous.NONE;
    }

    /** Whether the value is part of the version's records, and has none of its own. */
    public boolean isInline() {
        return Records.isInline(valueSize);
    }

    public boolean isBefore(Records.Position end) {
        return Records.Position.of(this).compareTo(end) < 0;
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
                previous,
                older,
                loaded);
    }

    /** This version as the only one in its record. */
    public StoredVersion withPreviousApart() {
        Previous apart = hasPrevious() ? Previous.APART : Previous.NONE;
        return new StoredVersion(
                key,
                id,
                createRevision,
                modRevision,
                version,
                lease,
                valueSize,
                apart,
                null,
                value);
    }
}
