package io.jangada.sim.explore.model;

import io.jangada.raft.Entries;

/**
 * Packs a log entry into one long: its term and its payload size. The size distinguishes entries of
 * the same term: a no-op has size 0 and the n-th proposal has size n.
 */
public final class PackedEntry {
    private static final int SIZE_BITS = 10;
    static final long[] NONE = {};

    private PackedEntry() {}

    public static long of(long term, long size) {
        return (term << SIZE_BITS) | size;
    }

    public static long term(long entry) {
        return entry >>> SIZE_BITS;
    }

    public static int size(long entry) {
        return (int) (entry & ((1 << SIZE_BITS) - 1));
    }

    public static long[] all(Entries entries) {
        long[] all = new long[entries.count()];
        for (int i = 0; i < all.length; i++) {
            long index = entries.first() + i;
            all[i] = of(entries.term(index), entries.size(index));
        }
        return all;
    }

    /** Formats a no-op as {@code term} and a command as {@code term:size}. */
    static String format(long entry) {
        return size(entry) == 0 ? "" + term(entry) : term(entry) + ":" + size(entry);
    }

    public static String format(long[] log) {
        StringBuilder text = new StringBuilder();
        for (long entry : log) {
            text.append(' ').append(format(entry));
        }
        return "[" + text.toString().trim() + "]";
    }
}
