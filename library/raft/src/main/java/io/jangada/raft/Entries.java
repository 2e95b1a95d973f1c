package io.jangada.raft;

import io.jangada.raft.internal.Codec;
import io.jangada.raft.internal.check.Check;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The metadata of a range of consecutive log entries: each entry's index, term and payload size,
 * and the content of any configuration entries.
 *
 * <p>The payloads are not included. The driver stores them and attaches them to outgoing messages.
 * The payload of a configuration entry is {@link Codec#encode(Members)}.
 *
 * <p>Instances are immutable. The first index is at least 1 and terms never decrease along the
 * range; the factory methods throw {@link IllegalStateException} otherwise.
 */
public final class Entries {
    private static final long[] NO_TERMS = {};

    private final long first;
    private final long[] terms;
    private final Sizes sizes;
    private final SortedMap<Long, Members> configurations;

    private Entries(
            long first, long[] terms, Sizes sizes, SortedMap<Long, Members> configurations) {
        if (first < 1) {
            throw new IllegalStateException("the first index must be at least 1, was " + first);
        }
        if (terms.length != sizes.count()) {
            throw new IllegalStateException(
                    "each entry needs a term and a size, but got "
                            + terms.length
                            + " terms and "
                            + sizes.count()
                            + " sizes");
        }
        for (int i = 1; i < terms.length; i++) {
            Check.that(terms[i - 1] <= terms[i], "entry terms must not decrease");
        }
        this.first = first;
        this.terms = terms;
        this.sizes = sizes;
        this.configurations =
                configurations.isEmpty()
                        ? Collections.emptySortedMap()
                        : Collections.unmodifiableSortedMap(configurations);
        Check.that(
                configurations.isEmpty()
                        || (configurations.firstKey() >= first
                                && configurations.lastKey() <= last()),
                "a configuration's index must be within the range of entries");
    }

    /** Returns an empty range positioned at index {@code first}. */
    public static Entries none(long first) {
        return owned(first, NO_TERMS, Sizes.NONE);
    }

    /** Returns entries that start at index {@code first}, with a copy of {@code terms}. */
    public static Entries of(long first, long[] terms, Sizes sizes) {
        return owned(first, terms.clone(), sizes);
    }

    /** Does not copy {@code terms}: the caller must never modify the array again. */
    public static Entries owned(long first, long[] terms, Sizes sizes) {
        return new Entries(first, terms, sizes, Collections.emptySortedMap());
    }

    /** Returns the same entries with the given configurations attached, keyed by log index. */
    public Entries with(SortedMap<Long, Members> byIndex) {
        return byIndex.isEmpty() ? this : new Entries(first, terms, sizes, new TreeMap<>(byIndex));
    }

    /** Returns the configuration entries in this range, keyed by log index. */
    public SortedMap<Long, Members> configurations() {
        return configurations;
    }

    /** Returns entries that start at index {@code first} and all have the same term. */
    public static Entries of(long first, long term, Sizes sizes) {
        long[] terms = new long[sizes.count()];
        Arrays.fill(terms, term);
        return owned(first, terms, sizes);
    }

    /** Returns the index of the first entry, or the position of the range if it is empty. */
    public long first() {
        return first;
    }

    /** Returns the index of the last entry, or {@code first() - 1} if the range is empty. */
    public long last() {
        return first + terms.length - 1;
    }

    /** Returns the number of entries. */
    public int count() {
        return terms.length;
    }

    public boolean isEmpty() {
        return terms.length == 0;
    }

    /** Returns the term of the entry at log index {@code index}, which must be in this range. */
    public long term(long index) {
        return terms[Check.index((int) (index - first), terms.length)];
    }

    /**
     * Returns the payload size in bytes of the entry at log index {@code index}, which must be in
     * this range.
     */
    public int size(long index) {
        return sizes.at(Check.index((int) (index - first), terms.length));
    }

    /** Returns the payload sizes of all entries, in log order. */
    public Sizes sizes() {
        return sizes;
    }

    /**
     * Returns the entries from {@code index} onwards; empty if {@code index} is {@code last() + 1}.
     *
     * @throws IllegalStateException if {@code index} is outside {@code [first(), last() + 1]}
     */
    public Entries from(long index) {
        if (index < first || index > last() + 1) {
            throw new IllegalStateException(
                    "index must be between " + first + " and " + (last() + 1) + ", was " + index);
        }
        int offset = (int) (index - first);
        return new Entries(
                index,
                Arrays.copyOfRange(terms, offset, terms.length),
                sizes.slice(offset, terms.length),
                configurations.tailMap(index));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Entries that
                && first == that.first
                && Arrays.equals(terms, that.terms)
                && sizes.equals(that.sizes)
                && configurations.equals(that.configurations);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(first) * 31 + Arrays.hashCode(terms);
    }

    @Override
    public String toString() {
        return isEmpty() ? "none at " + first : first + ".." + last() + Arrays.toString(terms);
    }
}
