package io.jangada.client;

import com.google.protobuf.ByteString;

import io.jangada.api.jangadapb.KeyListRequest;

/**
 * Selects one level of keys for {@link Client#list} and {@link Client#usage}. Keys that are equal
 * up to the first delimiter after the prefix form one entry, a folder. Immutable.
 */
public final class KeyLevel {
    /** The default and the largest {@link #limit}. */
    public static final int ENTRIES_MAX = 1000;

    private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[1]);

    /** Its keys lack the client's namespace. */
    private final KeyListRequest request;

    private KeyLevel(KeyListRequest.Builder request) {
        this.request = request.build();
    }

    /** The level below {@code prefix}, which may be empty, with the delimiter {@code /}. */
    public static KeyLevel of(ByteString prefix) {
        return new KeyLevel(
                KeyListRequest.newBuilder()
                        .setPrefix(prefix)
                        .setDelimiter(ByteString.copyFromUtf8("/"))
                        .setStart(FIRST_KEY)
                        .setLimit(ENTRIES_MAX));
    }

    /** Like {@link #of(ByteString)}, with the prefix in UTF-8. */
    public static KeyLevel of(String prefix) {
        return of(ByteString.copyFromUtf8(prefix));
    }

    /** Splits keys at this one byte. With an empty delimiter, every key is an entry. */
    public KeyLevel delimiter(ByteString delimiter) {
        if (delimiter.size() > 1) {
            throw new IllegalArgumentException(
                    "delimiter must have at most one byte, had " + delimiter.size());
        }
        return new KeyLevel(request.toBuilder().setDelimiter(delimiter));
    }

    /** Returns at most this many entries in a result, from 1 to {@link #ENTRIES_MAX}. */
    public KeyLevel limit(long entries) {
        if (entries < 1 || entries > ENTRIES_MAX) {
            throw new IllegalArgumentException(
                    "limit must be from 1 to " + ENTRIES_MAX + ", was " + entries);
        }
        return new KeyLevel(request.toBuilder().setLimit(entries));
    }

    /** Reads at this revision; 0 for the current one. */
    public KeyLevel atRevision(long revision) {
        if (revision < 0) {
            throw new IllegalArgumentException("revision must not be negative, was " + revision);
        }
        return new KeyLevel(request.toBuilder().setRevision(revision));
    }

    /** Reads one member's local state, which needs no quorum and may be stale. */
    public KeyLevel asSerializable() {
        return new KeyLevel(request.toBuilder().setSerializable(true));
    }

    KeyLevel startAt(ByteString key) {
        return new KeyLevel(request.toBuilder().setStart(key));
    }

    KeyListRequest toProto(KvProtoMapper namespace) {
        return request.toBuilder()
                .setPrefix(namespace.prefix().concat(request.getPrefix()))
                .setStart(namespace.prefix().concat(request.getStart()))
                .build();
    }
}
