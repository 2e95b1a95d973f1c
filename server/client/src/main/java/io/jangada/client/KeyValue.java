package io.jangada.client;

import com.google.protobuf.ByteString;

/**
 * A key with its value and metadata, as of some revision.
 *
 * @param createRevision the revision at which the key was last created
 * @param modRevision the revision at which the key was last written
 * @param version 1 at creation, incremented by every put
 * @param lease the ID of the attached lease, 0 for none
 */
public record KeyValue(
        ByteString key,
        ByteString value,
        long createRevision,
        long modRevision,
        long version,
        long lease) {

    /** Returns the value decoded as UTF-8. */
    public String text() {
        return value.toStringUtf8();
    }
}
