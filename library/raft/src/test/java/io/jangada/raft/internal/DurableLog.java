package io.jangada.raft.internal;

import io.jangada.raft.Entries;
import io.jangada.raft.Members;
import io.jangada.raft.Sizes;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The durable log of a {@link RandomServer}: the term and size of each entry from index 1, and the
 * configurations.
 */
final class DurableLog {
    static final long NONE = Long.MAX_VALUE;

    private final List<long[]> entries = new ArrayList<>();
    private final TreeMap<Long, Members> configurations = new TreeMap<>();

    /** The first suspect index, or {@link #NONE}. */
    long suspectFrom = NONE;

    /** The last compacted index. Compacted entries stay in the list, but are not recovered. */
    private long base;

    long last() {
        return entries.size();
    }

    long base() {
        return base;
    }

    boolean has(long index, long term) {
        return index == 0 || (last() >= index && entries.get((int) index - 1)[0] == term);
    }

    void compact(long upTo) {
        if (last() >= upTo) {
            base = Math.max(base, upTo);
        }
    }

    long prevTerm() {
        return base == 0 ? 0 : entries.get((int) base - 1)[0];
    }

    /** The entries that are not compacted. */
    Entries log() {
        List<long[]> left = entries.subList((int) base, entries.size());
        long[] terms = left.stream().mapToLong(entry -> entry[0]).toArray();
        int[] sizes = left.stream().mapToInt(entry -> (int) entry[1]).toArray();
        return Entries.of(base + 1, terms, Sizes.of(sizes))
                .with(configurations.tailMap(base, false));
    }

    /** Replaces the log with fully compacted entries of these terms, from index 1. */
    void reset(List<Long> terms) {
        entries.clear();
        configurations.clear();
        terms.forEach(term -> entries.add(new long[] {term, 0}));
        base = terms.size();
        suspectFrom = NONE;
    }

    /**
     * Writes entries, and returns true if they only repaired some suspect entries without
     * truncating.
     */
    boolean write(Entries written) {
        boolean repairs =
                written.first() == suspectFrom
                        && written.last() < last()
                        && has(written.last(), written.term(written.last()));
        if (repairs) {
            suspectFrom = written.last() + 1;
            return true;
        }
        while (last() >= written.first()) {
            entries.removeLast();
        }
        configurations.tailMap(written.first()).clear();
        configurations.putAll(written.configurations());
        if (suspectFrom >= written.first()) {
            suspectFrom = NONE;
        }
        for (long i = written.first(); i <= written.last(); i++) {
            entries.add(new long[] {written.term(i), written.size(i)});
        }
        return false;
    }
}
