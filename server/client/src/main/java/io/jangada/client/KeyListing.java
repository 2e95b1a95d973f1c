package io.jangada.client;

import com.google.protobuf.ByteString;

import io.jangada.api.jangadapb.KeyListEntry;
import io.jangada.api.jangadapb.KeyListResponse;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;

/** One page of {@link Client#list}. Immutable. */
public final class KeyListing {
    /** A key or a folder. */
    public static final class Entry {
        private final ByteString name;
        private final KeyListEntry entry;

        private Entry(KeyListEntry entry, KvProtoMapper namespace) {
            this.name = namespace.stripPrefix(entry.getName());
            this.entry = entry;
        }

        /** The whole key, or the folder's prefix with its delimiter. */
        public ByteString name() {
            return name;
        }

        /** Whether this stands for all keys that start with its name. */
        public boolean isFolder() {
            return entry.getFolder();
        }

        /** The number of live keys that the user may read. */
        public long keys() {
            return entry.getKeys();
        }

        @Override
        public String toString() {
            return name.toStringUtf8() + " keys=" + keys();
        }
    }

    private final Result.Header header;
    private final long revision;
    private final List<Entry> entries;
    private final @Nullable KeyLevel next;

    KeyListing(KeyLevel level, KeyListResponse response, KvProtoMapper namespace) {
        header = ProtoMapper.fromProto(response.getHeader());
        revision = response.getRevision();
        entries =
                response.getEntriesList().stream()
                        .map(entry -> new Entry(entry, namespace))
                        .toList();
        next =
                response.getNext().isEmpty()
                        ? null
                        : level.atRevision(revision)
                                .startAt(namespace.stripPrefix(response.getNext()));
    }

    /** The header of the response. */
    public Result.Header header() {
        return header;
    }

    /** The revision that was read. */
    public long revision() {
        return revision;
    }

    /** The entries in key order. */
    public List<Entry> entries() {
        return entries;
    }

    /** Selects the next page, at the same revision; empty on the last page. */
    public Optional<KeyLevel> next() {
        return Optional.ofNullable(next);
    }
}
