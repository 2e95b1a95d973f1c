package io.jangada.testing;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Decides how many variations of its rule a test tries. {@code ./check} and continuous integration
 * take a fixed sample; {@code ./check --all} and plain Maven take them all.
 */
public final class Sampling {
    private static final boolean SAMPLE = Boolean.getBoolean("jangada.sample");

    private Sampling() {}

    public static int count(int sample, int all) {
        return SAMPLE ? sample : all;
    }

    /** The sample has the first variation and every {@code step}th after it. */
    public static <T> List<T> every(int step, List<T> all) {
        return IntStream.iterate(0, i -> i < all.size(), i -> i + count(step, 1))
                .mapToObj(all::get)
                .toList();
    }
}
