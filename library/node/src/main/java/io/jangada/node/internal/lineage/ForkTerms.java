package io.jangada.node.internal.lineage;

import io.jangada.node.boot.LogPosition;

/**
 * Where the log of a restored or forced cluster continues. Nothing records how far the lost log
 * went, so the wall clock stands in for it: the term follows from the time, and the index from the
 * term. Both stay above those of every earlier log that has averaged fewer than 100 elections and
 * four million entries a second.
 */
public final class ForkTerms {
    /** The start of the year 2020. */
    private static final long EPOCH_MILLIS = 1_577_836_800_000L;

    private static final long MILLIS_PER_TERM = 10;

    /** A double holds every index exactly until the year 2091. */
    private static final long INDEXES_PER_TERM = 40_000;

    /** June 2025. Elections alone never reach it, so it marks the term of a fork. */
    private static final long TERM_MIN = 1L << 34;

    /** The year 2107. A wrong clock must not use up the terms that members accept. */
    private static final long CLOCK_TERM_MAX = 1L << 38;

    /** Below every term with entries, so that a seed loses each election against a log. */
    private static final long SEED_TERM = 1;

    private ForkTerms() {}

    /** The term of a fork at {@code wallMillis}, from a log that has reached {@code last}. */
    public static long after(LogPosition last, long wallMillis) {
        long byClock =
                Math.clamp((wallMillis - EPOCH_MILLIS) / MILLIS_PER_TERM, TERM_MIN, CLOCK_TERM_MAX);
        return Math.max(byClock, 1 + Math.max(last.term(), last.index() / INDEXES_PER_TERM));
    }

    /** How much later a fork's term must be to skip so many indexes and terms. */
    public static long toSkip(long indexes, long terms) {
        return Math.max(terms, Math.ceilDiv(indexes, INDEXES_PER_TERM));
    }

    /** The index after which the log of a fork in {@code term} continues; 0 for another term. */
    public static long startIndex(long term) {
        return term < TERM_MIN ? 0 : term * INDEXES_PER_TERM;
    }

    /** Whether a log that ends at {@code index} has no entry since its fork. */
    public static boolean isStartIndex(long index) {
        return index > 0 && index == startIndex(index / INDEXES_PER_TERM);
    }

    /** The position of the first snapshot of a member that is restored in {@code term}. */
    public static LogPosition seed(long term) {
        return new LogPosition(startIndex(term), SEED_TERM);
    }

    /** The term of the {@link #seed} with which a log ends, or 0 if it ends otherwise. */
    public static long ofSeed(long lastIndex, long lastTerm) {
        long term = lastIndex / INDEXES_PER_TERM;
        return lastTerm == SEED_TERM && term >= TERM_MIN ? term : 0;
    }
}
