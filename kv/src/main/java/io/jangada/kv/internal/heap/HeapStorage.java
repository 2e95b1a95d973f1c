package io.jangada.kv.internal.heap;

import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.internal.mvcc.ChangeCursor;
import io.jangada.kv.internal.mvcc.KeyInterval;
import io.jangada.kv.internal.mvcc.KeyVersion;
import io.jangada.kv.internal.mvcc.KeyVersions;
import io.jangada.kv.internal.mvcc.PairCollector;
import io.jangada.kv.internal.mvcc.PinRegistry;
import io.jangada.kv.internal.mvcc.ResultMeter;
import io.jangada.kv.internal.mvcc.SizeAccounting;
import io.jangada.kv.internal.mvcc.StoreHistory;
import io.jangada.kv.internal.mvcc.VersionReader;
import io.jangada.kv.internal.mvcc.VersionStorage;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Keeps every version as an object on the heap. */
public final class HeapStorage implements VersionStorage, VersionReader {

    private static final int CHUNK_BITS = 12;
    private static final int CHUNK_MASK = (1 << CHUNK_BITS) - 1;

    private final PinRegistry pins = new PinRegistry();
    private final KeyIndex keyIndex = new KeyIndex();
    private final ChangeLog changes = new ChangeLog();

    /** The keys of each lease that has any; the inner maps are used as sets. */
    private final ConcurrentSkipListMap<Long, ConcurrentSkipListMap<Key, Boolean>> keysByLease =
            new ConcurrentSkipListMap<>();

    /**
     * For each revision, the cumulative bytes that a compaction there discards; stored in chunks.
     */
    private final TreeMap<Long, long[]> discardedByRevision = new TreeMap<>();

    private long[] newestChunk = new long[0];

    /** The number of {@link #newestChunk}; -1 at first. */
    private long newestChunkNumber = -1;

    @Override
    public PinRegistry pins() {
        return pins;
    }

    @Override
    public VersionReader reader() {
        return this;
    }

    @Override
    public @Nullable KeyHistory get(Key key) {
        return keyIndex.get(key);
    }

    @Override
    public Iterable<KeyHistory> in(KeyInterval interval) {
        return keyIndex.in(interval);
    }

    @Override
    public KeyValue load(KeyVersion version) {
        return (KeyValue) version;
    }

    @Override
    public @Nullable KeyVersion before(KeyVersion change) {
        KeyHistory history = keyIndex.get(change.key());
        return history == null ? null : history.at(change.modRevision() - 1);
    }

    @Override
    public ChangeCursor changes(long revision) {
        return changes.cursorFrom(revision);
    }

    @Override
    public PairCollector collector(ResultMeter budget, boolean keysOnly) {
        return new HeapPairCollector(budget, keysOnly);
    }

    @Override
    public void append(@Nullable KeyVersions history, KeyValue version) {
        index((KeyHistory) history, version);
        changes.add(version);
    }

    private void index(@Nullable KeyHistory history, KeyValue version) {
        moveKey(version.key(), history == null ? 0 : history.newest().lease(), version.lease());
        if (history == null) {
            keyIndex.add(version.key(), new KeyHistory(version));
        } else {
            history.append(version);
        }
    }

    /** Moves a key from one lease to another; 0 means no lease. */
    private void moveKey(Key key, long from, long to) {
        if (from == to) {
            return;
        }
        ConcurrentSkipListMap<Key, Boolean> before = keysByLease.get(from);
        if (before != null) {
            before.remove(key);
            if (before.isEmpty()) {
                keysByLease.remove(from);
            }
        }
        if (to != 0) {
            keysByLease
                    .computeIfAbsent(to, ignored -> new ConcurrentSkipListMap<>())
                    .put(key, true);
        }
    }

    @Override
    public Iterable<Key> leasedKeys(long id, Key from) {
        ConcurrentSkipListMap<Key, Boolean> keys = keysByLease.get(id);
        return keys == null ? List.of() : keys.tailMap(from).keySet();
    }

    @Override
    public Iterable<Key> detachKeys(long id) {
        ConcurrentSkipListMap<Key, Boolean> keys = keysByLease.remove(id);
        return keys == null ? List.of() : keys.keySet();
    }

    /**
     * Writes the versions of a snapshot, oldest first, as if the original commands had been applied
     * and garbage-collected. They cover every revision after {@code compacted} up to {@code
     * revision}.
     */
    SizeAccounting.Totals restore(List<KeyValue> versions, long revision, long compacted) {
        SizeAccounting sizes = new SizeAccounting(SizeAccounting.Totals.ZERO);
        long current = Math.max(StoreHistory.FIRST_WRITE_REVISION, compacted);
        for (KeyValue version : versions) {
            if (version.modRevision() > current) {
                endRevision(current++, sizes.endRevision());
            }
            KeyHistory history = keyIndex.get(version.key());
            sizes.add(history == null ? null : history.newest(), version);
            index(history, version);
            if (version.modRevision() >= compacted) {
                changes.add(version);
            }
            if (version.modRevision() == compacted) {
                changes.markVisited();
            }
        }
        if (revision >= current) {
            endRevision(current, sizes.endRevision()); // even if that revision has no version
        }
        return sizes.totals();
    }

    @Override
    public void endRevision(long revision, long discardedBytes) {
        if (revision >> CHUNK_BITS != newestChunkNumber) {
            newestChunkNumber = revision >> CHUNK_BITS;
            newestChunk = new long[1 << CHUNK_BITS];
            discardedByRevision.put(newestChunkNumber, newestChunk);
        }
        newestChunk[(int) revision & CHUNK_MASK] = discardedBytes;
    }

    @Override
    public long compact(long revision) {
        long[] chunk = discardedByRevision.get(revision >> CHUNK_BITS);
        discardedByRevision.headMap(revision >> CHUNK_BITS).clear();
        return chunk == null ? 0 : chunk[(int) revision & CHUNK_MASK];
    }

    @Override
    public boolean collectGarbage(long compacted, int steps) {
        if (!hasGarbage(compacted)) {
            return false;
        }
        long floor = pins.raiseFloor(compacted);
        for (int step = 0; step < steps; step++) {
            if (!hasGarbage(floor)) {
                return false;
            }
            collectOne(floor);
        }
        return hasGarbage(floor);
    }

    /**
     * Whether {@link #collectOne} has an unvisited change at or below {@code floor}. Changes that
     * were visited at an earlier floor need no check of their own, as any higher floor has an
     * unvisited change after them.
     */
    private boolean hasGarbage(long floor) {
        KeyValue unvisited = changes.oldestUnvisited();
        return unvisited != null && unvisited.modRevision() <= floor;
    }

    /**
     * Visits one change and removes the versions of its key that a compaction at {@code floor}
     * discards. Every such version is a change in the log or was replaced by one. Changes at the
     * floor itself stay for watchers, and are visited again once the floor has risen.
     */
    private void collectOne(long floor) {
        KeyValue oldest = changes.oldest();
        KeyValue unvisited = changes.oldestUnvisited();
        if (oldest == null) {
            return;
        }
        if (oldest.modRevision() < floor) {
            if (unvisited != null && changes.isOldestUnvisited()) {
                changes.markVisited();
            }
            changes.removeOldest();
            trim(oldest.key(), floor);
        } else if (unvisited != null) {
            changes.markVisited();
            trim(unvisited.key(), floor);
        }
    }

    private void trim(Key key, long floor) {
        KeyHistory history = keyIndex.get(key);
        if (history != null && history.trim(floor)) {
            keyIndex.remove(key);
        }
    }

    @Override
    public boolean isCollecting(long compacted) {
        return hasGarbage(compacted);
    }
}
