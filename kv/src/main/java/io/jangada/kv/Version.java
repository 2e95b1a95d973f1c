package io.jangada.kv;

/**
 * A version of a key whose value may not have been read yet; {@link VersionReader#load} reads it.
 * The methods mean what they do in {@link KeyValue}.
 */
sealed interface Version permits KeyValue, StoredVersion {

    Key key();

    long createRevision();

    long modRevision();

    long version();

    long lease();

    boolean isTombstone();

    /** The size of the value. It is static because a method would add to the API of KeyValue. */
    static int valueSize(Version version) {
        return version instanceof KeyValue pair
                ? pair.value().size()
                : ((StoredVersion) version).valueSize();
    }

    /** Returns the pair with the key and the numbers of {@code version}, and {@code value}. */
    static KeyValue withValue(Version version, Value value) {
        return new KeyValue(
                version.key(),
                version.createRevision(),
                version.modRevision(),
                version.version(),
                value,
                version.lease());
    }
}
