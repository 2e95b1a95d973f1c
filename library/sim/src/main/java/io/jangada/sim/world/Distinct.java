package io.jangada.sim.world;

import java.nio.ByteBuffer;
import java.util.Base64;

/**
 * A cardinality estimator: estimates the number of distinct values in 512 KiB, by linear counting.
 * Each value sets one of 2^22 bits, and the share of clear bits gives the estimate. The error is
 * within 1% up to about ten million values. Not thread-safe.
 */
public final class Distinct {
    private static final int BITS = 22;

    private final long[] words = new long[1 << (BITS - 6)];

    /** Adds a value. */
    public void add(long number) {
        int bit = (int) ((number * 0x9e37_79b9_7f4a_7c15L) >>> (64 - BITS));
        words[bit >>> 6] |= 1L << bit;
    }

    /** Adds all values of {@code other}. */
    public void addAll(Distinct other) {
        for (int i = 0; i < words.length; i++) {
            words[i] |= other.words[i];
        }
    }

    /** Returns the estimated number of distinct values. */
    public long count() {
        long clear = 1L << BITS;
        for (long word : words) {
            clear -= Long.bitCount(word);
        }
        double all = 1L << BITS;
        return Math.round(-all * Math.log(Math.max(1, clear) / all));
    }

    /** Serialises the estimator as Base64. */
    public String text() {
        ByteBuffer bytes = ByteBuffer.allocate(8 * words.length);
        bytes.asLongBuffer().put(words);
        return Base64.getEncoder().encodeToString(bytes.array());
    }

    /** Parses the result of {@link #text}. */
    public static Distinct of(String text) {
        Distinct distinct = new Distinct();
        ByteBuffer.wrap(Base64.getDecoder().decode(text)).asLongBuffer().get(distinct.words);
        return distinct;
    }
}
