package io.jangada.kv.store;

import io.jangada.kv.internal.disk.StoredPairs;
import io.jangada.kv.internal.mvcc.ResultMeter;

import java.util.function.LongPredicate;

/**
 * Limits the result of one request. A budget never changes what a command does to the store, or
 * whether the store refuses it, so members may apply the same command with different budgets.
 *
 * <p>Once a budget {@link #isExceeded is exceeded}, the store stops reading ranges and collecting
 * previous values. The result still has one answer per operation, with the right revisions, compare
 * outcomes and counts of deleted keys. Its ranges and previous values are incomplete and must not
 * reach a client.
 *
 * <p>A budget serves one request on one thread.
 */
public final class ResultBudget {

    /** How many times more pairs {@link #sortInPasses} allows than {@link #limitSortedKeys}. */
    public static final int SORT_IN_PASSES_FACTOR = ResultMeter.SORT_IN_PASSES_FACTOR;

    final ResultMeter meter;

    /**
     * Creates a budget with three inclusive limits, none of which may be negative.
     *
     * @param bytesMax the size of the result, as {@link StoredPairs#bytesOf} counts it
     * @param keysMax the key-value pairs in the result
     * @param scannedMax the keys that all ranges together may visit, whether or not they return
     *     them; a deleted key counts until its tombstone is compacted
     */
    public ResultBudget(long bytesMax, long keysMax, long scannedMax) {
        if (bytesMax < 0 || keysMax < 0 || scannedMax < 0) {
            throw new IllegalArgumentException(
                    "limits must not be negative, were bytesMax %d, keysMax %d, scannedMax %d"
                            .formatted(bytesMax, keysMax, scannedMax));
        }
        meter = new ResultMeter(bytesMax, keysMax, scannedMax);
    }

    /** Returns a budget that no result exceeds. */
    public static ResultBudget unlimited() {
        return new ResultBudget(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /**
     * Returns a budget that is exceeded already, for a caller that does not need the result. It
     * stays so, and may therefore serve one command after another.
     */
    public static ResultBudget none() {
        ResultBudget none = new ResultBudget(0, 0, 0);
        none.meter.exceed();
        return none;
    }

    /**
     * Lets the store leave pairs on disk: once the result has more than {@code inlineBytes}, as
     * {@link StoredPairs#bytesOf} counts them, the list being built and all later ones are {@link
     * StoredPairs}, and the previous values of puts {@linkplain StoredPairs#isStored are read when
     * they are used}. The caller must then {@linkplain StoredPairs#release release} the result,
     * even if the budget is exceeded. This changes neither the contents of a result nor whether it
     * exceeds the budget.
     *
     * @return this budget
     */
    public ResultBudget streamAbove(long inlineBytes) {
        meter.streamAbove(inlineBytes);
        return this;
    }

    /**
     * Bounds the memory of {@link StoredPairs} in key order: once the result has more than {@code
     * keys} pairs, the list being built and all later ones keep nothing for each pair, and repeat
     * their scan when they are read. This changes neither the contents of a result nor whether it
     * exceeds the budget.
     *
     * @return this budget
     */
    public ResultBudget rescanAbove(long keys) {
        meter.rescanAbove(keys);
        return this;
    }

    /**
     * Saves a {@linkplain #streamAbove streamed} range its second scan, if it is in key order and
     * the first list of a read. The list keeps its keys, without their shared prefixes, for as long
     * as {@code reserve} grants the heap, whatever {@link #rescanAbove} says. After a refusal it
     * drops them, and scans again when it is read.
     *
     * @param reserve receives the list's whole size in bytes before it grows, on the reading thread
     * @return this budget
     */
    public ResultBudget keepKeysWhile(LongPredicate reserve) {
        meter.keepKeysWhile(reserve);
        return this;
    }

    /**
     * Limits the pairs of all sorted ranges together, in a store on disk. Sorting takes about 32
     * bytes of heap for each.
     *
     * @param keysMax inclusive
     * @return this budget
     */
    public ResultBudget limitSortedKeys(long keysMax) {
        meter.limitSortedKeys(keysMax);
        return this;
    }

    /**
     * Lets a {@linkplain #streamAbove streamed} result have 16 times the pairs that {@link
     * #limitSortedKeys} allows, in the same memory. A range beyond that limit becomes {@link
     * StoredPairs} that scan the whole range again for each quarter of the limit, up to 64 times.
     *
     * <p>If the range's own limit cuts it, the store has to make those passes once more before it
     * knows the size of the result. It does that only for a read; a command exceeds the budget.
     *
     * @return this budget
     */
    public ResultBudget sortInPasses() {
        meter.sortInPasses();
        return this;
    }

    /**
     * Limits the keys and values of the result together, without the 256 bytes for each pair.
     *
     * @param bytesMax inclusive
     * @return this budget
     */
    public ResultBudget limitPayload(long bytesMax) {
        meter.limitPayload(bytesMax);
        return this;
    }

    /**
     * Makes corrupt data that only a command's result needs exceed this budget. The command is then
     * applied in full, and does not throw. Returns this budget.
     */
    public ResultBudget exceedOnCorruption() {
        meter.exceedOnCorruption();
        return this;
    }

    /**
     * Lets a store on disk count and skip keys with its index although {@code scannedMax} is
     * limited, at the current revision and at one other. Only the live keys that a range then
     * visits count as scanned. Once they exceed 1/128 of the limit, later ranges count all their
     * keys. Returns this budget.
     */
    public ResultBudget exemptIndexedKeys() {
        meter.exemptIndexedKeys();
        return this;
    }

    /** Returns whether a limit was passed, which leaves the result incomplete. */
    public boolean isExceeded() {
        return meter.isExceeded();
    }

    /** Returns whether the limit that was passed is that of {@link #limitSortedKeys}. */
    public boolean isSortLimitExceeded() {
        return meter.isSortLimitExceeded();
    }

    /** Returns how many key-value pairs were counted so far. */
    public long keys() {
        return meter.keys();
    }
}
