package io.jangada.kv.store;

import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * One page of a {@link KeyTree}. It has at most 1,000 entries, and ends with the one at which their
 * names reach 64 KiB.
 */
public final class KeyTreePage {
    private static final int ENTRIES_MAX = 1000;
    private static final int NAME_BYTES_MAX = 64 << 10;

    /**
     * A key or a folder. Only {@link KeyTree#usage} gives sizes, which count as in {@code
     * Store.bytes}.
     */
    public static final class Entry {
        private final Key name;
        private final boolean folder;
        long keys;
        long liveBytes;
        long historyBytes;
        @Nullable KeyValue pair;

        private Entry(Key name, boolean folder) {
            this.name = name;
            this.folder = folder;
        }

        /** The whole key, or the folder's prefix with its delimiter. */
        public Key name() {
            return name;
        }

        /** Whether this stands for all keys that start with its name. */
        public boolean isFolder() {
            return folder;
        }

        /** The number of live keys. */
        public long keys() {
            return keys;
        }

        /** The size of the live versions. */
        public long liveBytes() {
            return liveBytes;
        }

        /** The size of the uncompacted older versions and tombstones. */
        public long historyBytes() {
            return historyBytes;
        }

        /** A key that {@link KeyTree#list} found, without its value; otherwise null. */
        public @Nullable KeyValue pair() {
            return pair;
        }
    }

    private final long revision;
    private final long limit;
    private final BooleanSupplier cancelled;
    private final List<Entry> entries = new ArrayList<>();
    private long nameBytes;
    private @Nullable Key next;
    private long nextRevision;

    KeyTreePage(long revision, long limit, BooleanSupplier cancelled) {
        this.revision = revision;
        this.limit = limit > 0 ? Math.min(limit, ENTRIES_MAX) : ENTRIES_MAX;
        this.cancelled = cancelled;
    }

    /**
     * Returns the entry of the next key; null if that would be a new one and the page takes no
     * more.
     */
    @Nullable Entry entryFor(Key key, @Nullable Key folder) {
        Key name = folder == null ? key : folder;
        if (entries.isEmpty() || !entries.getLast().name.equals(name)) {
            if (entries.size() == limit
                    || nameBytes >= NAME_BYTES_MAX
                    || cancelled.getAsBoolean()) {
                return null;
            }
            nameBytes += name.size();
            entries.add(new Entry(name, folder != null));
        }
        return entries.getLast();
    }

    void endBefore(Key key, long modRevision) {
        next = key;
        nextRevision = modRevision;
    }

    /** The revision that was read. */
    public long revision() {
        return revision;
    }

    /** The entries in key order. */
    public List<Entry> entries() {
        return List.copyOf(entries);
    }

    /** The start of the next page; null on the last. */
    public @Nullable Key next() {
        return next;
    }

    /** Where the history of {@link #next} continues; 0 at its beginning. */
    public long nextRevision() {
        return nextRevision;
    }
}
