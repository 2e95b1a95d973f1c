package io.jangada.client;

import com.google.protobuf.ByteString;

import io.jangada.api.jangadapb.KeyUsageEntry;
import io.jangada.api.jangadapb.KeyUsageResponse;

import java.util.List;

/**
 * The result of {@link Client#usage}. Sizes are those of the quota: the key, the value and 256
 * bytes for each version. Immutable.
 */
public final class KeyUsage {
    /** A key or a folder. One whose keys are all deleted has only history. */
    public static final class Entry {
        private final ByteString name;
        private final KeyUsageEntry entry;

        Entry(KeyUsageEntry entry, KvProtoMapper namespace) {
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

        /** The size of the live keys. */
        public long liveBytes() {
            return entry.getLiveBytes();
        }

        /** The size of the replaced versions and deletions that are not compacted yet. */
        public long historyBytes() {
            return entry.getHistoryBytes();
        }

        @Override
        public String toString() {
            return name.toStringUtf8()
                    + " keys="
                    + keys()
                    + " live="
                    + liveBytes()
                    + " history="
                    + historyBytes();
        }
    }

    private final Result.Header header;
    private final long revision;
    private final List<Entry> entries;
    private final Entry total;
    private final long omittedEntries;

    KeyUsage(KeyUsageResponse last, List<Entry> entries, Entry total, long omittedEntries) {
        this.header = ProtoMapper.fromProto(last.getHeader());
        this.revision = last.getRevision();
        this.entries = entries;
        this.total = total;
        this.omittedEntries = omittedEntries;
    }

    /** The header of the last response. */
    public Result.Header header() {
        return header;
    }

    /** The revision that was read. */
    public long revision() {
        return revision;
    }

    /** The largest entries by live and history bytes together, largest first. */
    public List<Entry> entries() {
        return entries;
    }

    /** The sum of all entries, omitted ones included, under the name of the prefix. */
    public Entry total() {
        return total;
    }

    /** The number of smaller entries beyond the limit. */
    public long omittedEntries() {
        return omittedEntries;
    }
}
