package io.jangada.node.internal.protocol;

import io.jangada.node.internal.wal.DamagedEntry;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * The entries of the log that have no intact copy on this member. The counts are statistics, which
 * no rule reads.
 */
public final class DamagedEntries {

    private final TreeMap<Long, DamagedEntry> byIndex = new TreeMap<>();
    private transient long reports;
    private transient long foundCount;
    private transient long repairedCount;

    /** Returns false if the entry was known to be damaged. */
    boolean add(DamagedEntry entry) {
        if (byIndex.putIfAbsent(entry.index(), entry) != null) {
            return false;
        }
        foundCount++;
        return true;
    }

    /** Removes the entries from {@code first} to {@code last}, inclusive. */
    void remove(long first, long last) {
        if (!byIndex.isEmpty() && first <= last) {
            byIndex.subMap(first, true, last, true).clear();
        }
    }

    boolean isEmpty() {
        return byIndex.isEmpty();
    }

    public @Nullable DamagedEntry get(long index) {
        return byIndex.get(index);
    }

    boolean contains(long index, long term) {
        DamagedEntry entry = byIndex.get(index);
        return entry != null && entry.term() == term;
    }

    @Nullable DamagedEntry firstAfter(long index) {
        Map.Entry<Long, DamagedEntry> first = byIndex.higherEntry(index);
        return first == null ? null : first.getValue();
    }

    /** The last damaged index up to {@code index}, or 0. */
    long lastUpTo(long index) {
        Long last = byIndex.floorKey(index);
        return last == null ? 0 : last;
    }

    Collection<DamagedEntry> from(long index) {
        return byIndex.tailMap(index, true).values();
    }

    void countReport() {
        reports++;
    }

    /** How often a read has met damage, known or new. */
    public long reports() {
        return reports;
    }

    public int count() {
        return byIndex.size();
    }

    public long foundCount() {
        return foundCount;
    }

    void onRepaired(long index) {
        byIndex.remove(index);
        repairedCount++;
    }

    public long repairedCount() {
        return repairedCount;
    }
}
