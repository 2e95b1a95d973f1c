package io.jangada.kv;

/**
 * A version of a key whose value may not have been read yet; {@code VersionReader.load} reads it.
 * The methods mean what they do in {@link KeyValue}.
 */
public interface KeyVersion {

    Key key();

    long createRevision();

    long modRevision();

    long version();

    long lease();

    boolean isTombstone();

    /** The size of the value in bytes, which is known without reading it. */
    int valueSize();

    /** Returns the pair with the key and the numbers of {@code version}, and {@code value}. */
    static KeyValue withValue(KeyVersion version, Value value) {
        return new KeyValue(
                version.key(),
                version.createRevision(),
                version.modRevision(),
                version.version(),
                value,
                version.lease());
    }
}
