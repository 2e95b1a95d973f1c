package io.jangada.kv;

/**
 * One version of a key.
 *
 * @param createRevision the revision that created the key
 * @param modRevision the revision that wrote this version
 * @param version the number of puts since the key was created, from 1; 0 in a tombstone
 * @param lease the id of the key's lease, or 0 for none
 */
public record KeyValue(
        Key key, long createRevision, long modRevision, long version, Value value, long lease)
        implements KeyVersion {

    /** Returns the marker of a deletion, which holds only the key and the deleting revision. */
    public static KeyValue tombstone(Key key, long revision) {
        return new KeyValue(key, 0, revision, 0, Value.EMPTY, 0);
    }

    /** Whether this is a deletion. */
    @Override
    public boolean isTombstone() {
        return version == 0;
    }

    @Override
    public int valueSize() {
        return value.size();
    }
}
