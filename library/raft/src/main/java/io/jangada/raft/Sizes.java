package io.jangada.raft;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/** An immutable list of the payload sizes, in bytes, of consecutive entries or commands. */
public final class Sizes {
    /** The empty list. */
    public static final Sizes NONE = new Sizes(new int[0]);

    private final int[] sizes;

    private Sizes(int[] sizes) {
        this.sizes = sizes;
    }

    /**
     * Returns a list with a copy of {@code sizes}.
     *
     * @throws IllegalStateException if a size is negative
     */
    public static Sizes of(int... sizes) {
        for (int size : sizes) {
            if (size < 0) {
                throw new IllegalStateException("a size must not be negative, was " + size);
            }
        }
        return new Sizes(sizes.clone());
    }

    /** Does not copy {@code sizes}: the caller must never modify the array again. */
    public static Sizes owned(int[] sizes) {
        return new Sizes(sizes);
    }

    /** Returns the number of payloads. */
    public int count() {
        return sizes.length;
    }

    /** Returns the size in bytes of the payload at the zero-based {@code position}. */
    public int at(int position) {
        return sizes[position];
    }

    /** Returns the sum of all sizes, in bytes. */
    public long total() {
        long total = 0;
        for (int size : sizes) {
            total += size;
        }
        return total;
    }

    /** Returns the sizes from position {@code from} (inclusive) to {@code to} (exclusive). */
    public Sizes slice(int from, int to) {
        return new Sizes(Arrays.copyOfRange(sizes, from, to));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Sizes that && Arrays.equals(sizes, that.sizes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(sizes);
    }

    @Override
    public String toString() {
        return Arrays.toString(sizes);
    }
}
