package io.jangada.simtools.explore.model;

import io.jangada.raft.Entries;
import io.jangada.raft.Members;
import io.jangada.raft.Sizes;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Packs a log entry into one long: its term, its configuration if it has one, and its payload size.
 * The size distinguishes entries of the same term: a no-op has size 0 and the n-th proposal has
 * size n.
 */
public final class PackedEntry {
    private static final int SIZE_BITS = 10;
    private static final int TERM_SHIFT = SIZE_BITS + ModelMembers.PACKED_BITS;

    public static final long[] NONE = {};

    private PackedEntry() {}

    public static long of(long term, long size) {
        return (term << TERM_SHIFT) | size;
    }

    public static long withMembers(long entry, ModelMembers members) {
        return entry | ((long) members.pack() << SIZE_BITS);
    }

    public static long term(long entry) {
        return entry >>> TERM_SHIFT;
    }

    /** Returns the term at a log index; 0 for index 0. */
    public static long termAt(long[] log, long index) {
        return index == 0 ? 0 : term(log[(int) index - 1]);
    }

    static int size(long entry) {
        return (int) (entry & ((1 << SIZE_BITS) - 1));
    }

    /** Returns null unless this is a configuration entry. */
    public static @Nullable ModelMembers members(long entry) {
        int packed = (int) (entry & ((1 << TERM_SHIFT) - 1)) >> SIZE_BITS;
        return packed == 0 ? null : ModelMembers.unpack(packed);
    }

    static long[] all(Entries entries) {
        long[] all = new long[entries.count()];
        for (int i = 0; i < all.length; i++) {
            long index = entries.first() + i;
            long entry = of(entries.term(index), entries.size(index));
            Members members = entries.configurations().get(index);
            all[i] = members == null ? entry : withMembers(entry, ModelMembers.of(members));
        }
        return all;
    }

    /** Unpacks the entries after index {@code base}. */
    static Entries entriesAfter(long[] log, int base) {
        long[] terms = new long[log.length - base];
        int[] sizes = new int[terms.length];
        SortedMap<Long, Members> configurations = new TreeMap<>();
        for (int i = base; i < log.length; i++) {
            terms[i - base] = term(log[i]);
            sizes[i - base] = size(log[i]);
            ModelMembers members = members(log[i]);
            if (members != null) {
                configurations.put(i + 1L, members.toMembers());
            }
        }
        return Entries.of(base + 1, terms, Sizes.of(sizes)).with(configurations);
    }

    /** Formats an entry as {@code term}, {@code term:size} or {@code term:members}. */
    private static String format(long entry) {
        ModelMembers members = members(entry);
        if (members != null) {
            return term(entry) + ":" + members;
        }
        return size(entry) == 0 ? "" + term(entry) : term(entry) + ":" + size(entry);
    }

    public static String format(long[] log) {
        return Arrays.stream(log)
                .mapToObj(PackedEntry::format)
                .collect(Collectors.joining(" ", "[", "]"));
    }
}
