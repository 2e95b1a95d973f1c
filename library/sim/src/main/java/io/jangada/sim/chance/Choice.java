package io.jangada.sim.chance;

/**
 * A deterministic source of random numbers: each draw depends only on the draws before it. Not
 * thread-safe.
 */
@FunctionalInterface
public interface Choice {
    /** Returns 64 random bits. */
    long bits();

    /**
     * Returns a uniformly distributed number from 0 (inclusive) to {@code bound} (exclusive).
     * {@code bound} must be at least 1.
     */
    default int below(int bound) {
        return (int) Math.unsignedMultiplyHigh(bits(), bound);
    }

    /**
     * Returns a uniformly distributed number from {@code min} (inclusive) to {@code max}
     * (exclusive).
     */
    default long between(long min, long max) {
        return min + Math.unsignedMultiplyHigh(bits(), max - min);
    }

    /** Returns true with the given probability, from 0 to 1. */
    default boolean happens(double probability) {
        return unit() < probability;
    }

    /** Returns a uniformly distributed number in [0, 1). */
    default double unit() {
        return (bits() >>> 11) * 0x1.0p-53;
    }

    /**
     * Returns a log-uniformly distributed integer from {@code min}, which must be positive, to
     * {@code max}: every order of magnitude is equally likely.
     */
    default long spread(long min, long max) {
        return (long) logUniform((double) min, (double) max);
    }

    /** Returns a log-uniformly distributed number in [min, max). {@code min} must be positive. */
    default double logUniform(double min, double max) {
        return min * Math.exp(unit() * Math.log(max / min));
    }
}
