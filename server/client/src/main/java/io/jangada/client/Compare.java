package io.jangada.client;

import com.google.protobuf.ByteString;

/**
 * A condition of a transaction, which compares one property of a key with a given value. For a key
 * that does not exist, the version, revisions and lease are 0, and every comparison of its value is
 * false.
 */
public sealed interface Compare {

    /** Returns the key whose property is compared. */
    ByteString key();

    /** Returns the operator; the key's property is its left operand. */
    Relation relation();

    /** Compares the key's version, a revision or its lease ID with {@code wanted}. */
    record Numeric(ByteString key, Property property, Relation relation, long wanted)
            implements Compare {}

    /** Compares the key's value with {@code wanted}, byte by byte. */
    record Value(ByteString key, Relation relation, ByteString wanted) implements Compare {}

    /** A numeric property of a key; see {@link KeyValue}. */
    enum Property {
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        LEASE
    }

    /** A comparison operator. */
    enum Relation {
        EQUAL,
        NOT_EQUAL,
        GREATER,
        LESS
    }

    /** Returns a comparison of a numeric property of {@code key}. */
    static Compare number(String key, Property property, Relation relation, long wanted) {
        return new Numeric(ByteString.copyFromUtf8(key), property, relation, wanted);
    }

    /** Returns a comparison of the value of {@code key}. */
    static Compare value(String key, Relation relation, String wanted) {
        return new Value(ByteString.copyFromUtf8(key), relation, ByteString.copyFromUtf8(wanted));
    }

    /** Returns the condition that {@code key} does not exist, as used for put-if-absent. */
    static Compare absent(String key) {
        return number(key, Property.CREATE_REVISION, Relation.EQUAL, 0);
    }
}
