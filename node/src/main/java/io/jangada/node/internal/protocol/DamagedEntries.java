package io.jangada.node.internal.protocol;

import io.jangada.node.storage.DamagedEntry;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * The entries of the log that have no intact copy on this member. The driver changes it, and any
 * thread may read the counts.
 */
public final class DamagedEntries {
    private final TreeMap<Long, DamagedEntry> byIndex = new TreeMap<>();
    private long reports;
    private volatile int count;
    private volatile long foundCount;

    /** Returns false if the entry was known to be damaged. */
    public boolean add(DamagedEntry entry) {
        if (byIndex.putIfAbsent(entry.index(), entry) != null) {
            return false;
        }
        count = byIndex.size();
        foundCount = foundCount() + 1;
        return true;
    }

    /** Removes the entries from {@code first} to {@code last}, inclusive. */
    public void remove(long first, long last) {
        if (!byIndex.isEmpty() && first <= last) {
            byIndex.subMap(first, true, last, true).clear();
            count = byIndex.size();
        }
    }

    public boolean isEmpty() {
        return byIndex.isEmpty();
    }

    public @Nullable DamagedEntry get(long index) {
        return byIndex.get(index);
    }

    public boolean contains(long index, long term) {
        DamagedEntry entry = byIndex.get(index);
        return entry != null && entry.term() == term;
    }

    public @Nullable DamagedEntry firstAfter(long index) {
        Map.Entry<Long, DamagedEntry> first = byIndex.higherEntry(index);
        return first == null ? null : first.getValue();
    }

    /** The last damaged index up to {@code index}, or 0. */
    public long lastUpTo(long index) {
        Long last = byIndex.floorKey(index);
        return last == null ? 0 : last;
    }

    public Collection<DamagedEntry> from(long index) {
        return byIndex.tailMap(index, true).values();
    }

    public void countReport() {
        reports++;
    }

    /** How often a read has met damage, known or new. */
    public long reports() {
        return reports;
    }

    public int count() {
        return count;
    }

    public long foundCount() {
        return foundCount;
    }
}
