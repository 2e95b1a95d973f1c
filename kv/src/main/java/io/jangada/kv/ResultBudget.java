package io.jangada.kv;

import io.jangada.kv.engine.EngineException;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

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
    public static final int SORT_IN_PASSES_FACTOR = 16;

    /** A pass of a sort selects this fraction of the pairs that may be sorted at once. */
    private static final int PAGES_PER_SORT = 4;

    private static final int PASSES_MAX = SORT_IN_PASSES_FACTOR * PAGES_PER_SORT;

    private final long bytesMax;
    private final long keysMax;
    private final long scannedMax;

    private long bytes;
    private long keys;
    private long scanned;
    private boolean exceeded;
    private long inlineBytes = Long.MAX_VALUE;
    private long rescanKeys = Long.MAX_VALUE;
    private long payloadBytesMax = Long.MAX_VALUE;
    private long sortedKeysMax = Long.MAX_VALUE;
    private long sortedKeys;
    private boolean sortLimitExceeded;
    private boolean sortsInPasses;
    private long keysInPasses;
    private boolean forCommand;
    private boolean exceedsOnCorruption;

    /** The pins of what the result has left on disk. */
    private final List<Pin> pins = new ArrayList<>(0);

    /**
     * Creates a budget with three inclusive limits, none of which may be negative.
     *
     * @param bytesMax the size of the result, as {@link #bytesOf} counts it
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
        this.bytesMax = bytesMax;
        this.keysMax = keysMax;
        this.scannedMax = scannedMax;
    }

    /** Returns a budget that no result exceeds. */
    public static ResultBudget unlimited() {
        return new ResultBudget(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** Returns a budget that is exceeded already, for a caller that does not need the result. */
    public static ResultBudget none() {
        ResultBudget none = new ResultBudget(0, 0, 0);
        none.exceeded = true;
        return none;
    }

    /**
     * Lets a store {@linkplain Store#isOnDisk on disk} leave pairs there: once the result has more
     * than {@code inlineBytes}, as {@link #bytesOf} counts them, the list being built and all later
     * ones are {@link StoredPairs}, and the previous values of puts {@linkplain
     * StoredPairs#isStored are read when they are used}. The caller must then {@linkplain
     * StoredPairs#release release} the result, even if the budget is exceeded. This changes neither
     * the contents of a result nor whether it exceeds the budget.
     *
     * @return this budget
     */
    public ResultBudget streamAbove(long inlineBytes) {
        this.inlineBytes = requireNotNegative("inlineBytes", inlineBytes);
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
        rescanKeys = requireNotNegative("keys", keys);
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
        sortedKeysMax = requireNotNegative("keysMax", keysMax);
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
        sortsInPasses = true;
        return this;
    }

    /**
     * Limits the keys and values of the result together, without the 256 bytes for each pair.
     *
     * @param bytesMax inclusive
     * @return this budget
     */
    public ResultBudget limitPayload(long bytesMax) {
        payloadBytesMax = requireNotNegative("bytesMax", bytesMax);
        return this;
    }

    /**
     * Makes corrupt data that only a command's result needs exceed this budget. The command is then
     * applied in full, and does not throw. Returns this budget.
     */
    public ResultBudget exceedOnCorruption() {
        exceedsOnCorruption = true;
        return this;
    }

    /** Runs a read that changes nothing; see {@link #exceedOnCorruption}. */
    <T> Optional<T> tryRead(Supplier<T> read) {
        try {
            return Optional.of(read.get());
        } catch (EngineException failure) {
            if (!exceedsOnCorruption || !failure.isCorruption()) {
                throw failure;
            }
            exceeded = true;
            return Optional.empty();
        }
    }

    private static long requireNotNegative(String name, long value) {
        if (value < 0) {
            throw new IllegalArgumentException(name + " must not be negative, was " + value);
        }
        return value;
    }

    /**
     * Returns the size of a result: the key, the value and 256 bytes for each pair in it. The quota
     * counts a stored version in the same way.
     */
    public static long bytesOf(Result result) {
        return switch (result) {
            case Result.PutResult put -> put.prev() == null ? 0 : bytesOf(put.prev());
            case Result.DeleteResult delete -> bytesOf(delete.prevs());
            case Result.RangeResult range -> bytesOf(range.kvs());
            case Result.TxnResult txn -> {
                long sum = 0;
                for (Result.Answer answer : txn.results()) {
                    sum += bytesOf(answer);
                }
                yield sum;
            }
            case Result.CompactResult ignored -> 0;
            case Result.Done ignored -> 0;
            case Refusal ignored -> 0;
        };
    }

    private static long bytesOf(Iterable<KeyValue> pairs) {
        if (pairs instanceof StoredPairs stored) {
            return stored.bytes();
        }
        long sum = 0;
        for (KeyValue pair : pairs) {
            sum += bytesOf(pair);
        }
        return sum;
    }

    private static long bytesOf(KeyValue pair) {
        return SizeAccounting.cost(pair.key(), pair.value());
    }

    /** Returns whether a limit was passed, which leaves the result incomplete. */
    public boolean isExceeded() {
        return exceeded;
    }

    /** Returns whether the limit that was passed is that of {@link #limitSortedKeys}. */
    public boolean isSortLimitExceeded() {
        return sortLimitExceeded;
    }

    /** Returns how many key-value pairs were counted so far. */
    public long keys() {
        return keys;
    }

    /** Counts one pair of the result; returns false if the result has no room for it. */
    boolean tryAdd(Version pair, boolean keyOnly) {
        return tryAdd(pair.key().size(), keyOnly ? 0 : Version.valueSize(pair));
    }

    /** Ends a scan early that is certain to add {@code pairs} once it has sorted them. */
    void requireRoomFor(long pairs) {
        exceeded |= pairs > keysMax - keys;
    }

    /** Whether a range may sort this many pairs at once. */
    boolean hasRoomToSort(long pairs) {
        // Only a streamed result can scan again, and this many pairs make it one.
        long inlineKeys = sortsInPasses ? inlineBytes / SizeAccounting.OVERHEAD : 0;
        return pairs <= Math.max(sortedKeysMax, inlineKeys) - sortedKeys;
    }

    /**
     * Ends a scan that is certain to sort more {@code pairs} than passes may.
     *
     * @param cut whether the range has more pairs than its limit
     */
    void requireRoomForPasses(long pairs, boolean cut) {
        if (!sortsInPasses
                || (cut && forCommand)
                || keysInPasses + pairs > (long) PASSES_MAX * keysPerPass()) {
            sortLimitExceeded = true;
            exceeded = true;
        }
    }

    int keysPerPass() {
        return Math.clamp(Math.ceilDiv(sortedKeysMax, PAGES_PER_SORT), 1, Integer.MAX_VALUE);
    }

    /** Notes that the writer builds the result, while all other commands wait. */
    void startCommand() {
        forCommand = true;
    }

    /** Counts the pairs of a range that is sorted in passes, and their cost. */
    void addInPasses(long pairs, long cost) {
        keysInPasses += pairs;
        add(pairs, cost);
    }

    void addSorted(long pairs) {
        sortedKeys += pairs;
    }

    boolean tryAdd(int keySize, int valueSize) {
        return add(1, SizeAccounting.OVERHEAD + keySize + valueSize);
    }

    private boolean add(long pairs, long cost) {
        bytes += cost;
        keys += pairs;
        exceeded |=
                bytes > bytesMax
                        || keys > keysMax
                        || bytes - keys * SizeAccounting.OVERHEAD > payloadBytesMax;
        return !exceeded;
    }

    /** Whether the result has outgrown what may be loaded at once. */
    boolean isStreaming() {
        return bytes > inlineBytes;
    }

    /** Whether the result has also outgrown what may be indexed. */
    boolean isRescanning() {
        return isStreaming() && keys > rescanKeys;
    }

    void addPin(Pin pin) {
        pins.add(pin);
    }

    /** Builds a result. If that throws, the budget is as before and no new pin stays open. */
    Result rollBackOnFailure(Supplier<Result> request) {
        long bytesBefore = bytes;
        long keysBefore = keys;
        long scannedBefore = scanned;
        long sortedBefore = sortedKeys;
        long inPassesBefore = keysInPasses;
        boolean exceededBefore = exceeded;
        boolean sortExceededBefore = sortLimitExceeded;
        pins.clear();
        try {
            return request.get();
        } catch (RuntimeException failure) {
            bytes = bytesBefore;
            keys = keysBefore;
            scanned = scannedBefore;
            sortedKeys = sortedBefore;
            keysInPasses = inPassesBefore;
            exceeded = exceededBefore;
            sortLimitExceeded = sortExceededBefore;
            pins.forEach(Pin::close);
            throw failure;
        }
    }

    /** Counts one key that a range visits; returns false if the range has to stop. */
    boolean tryScan() {
        scanned++;
        exceeded |= scanned > scannedMax;
        return !exceeded;
    }
}
