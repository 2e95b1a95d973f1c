package io.jangada.kv.store;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.KeyVersion;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.mvcc.SizeAccounting;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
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

    /** A range that uses the index may pass a block of deleted keys for each live one. */
    private static final int HEADS_PER_INDEXED_KEY = 128;

    private static final long KEPT_BYTES_STEP = 64 << 10;

    private final long bytesMax;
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
    private @Nullable LongPredicate reserveKeys;
    private long reservedKeyBytes;

    /** The one given revision that ranges may read through the index; 0 until the first does. */
    private long indexedRevision;

    /** The pins of what the result has left on disk. */
    private final List<RevisionPin> pins = new ArrayList<>(0);

    /**
     * Creates a budget with two inclusive limits, neither of which may be negative.
     *
     * @param bytesMax the size of the result, as {@code StoredPairs.bytesOf} counts it
     * @param scannedMax the keys that all ranges together may visit, whether or not they return
     *     them; a deleted key counts until its tombstone is compacted, unless the range {@linkplain
     *     #tryUseIndex uses the index}
     */
    public ResultBudget(long bytesMax, long scannedMax) {
        this.bytesMax = requireNotNegative("bytesMax", bytesMax);
        this.scannedMax = requireNotNegative("scannedMax", scannedMax);
    }

    /** Returns a budget that no result exceeds. */
    public static ResultBudget unlimited() {
        return new ResultBudget(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /**
     * Returns a budget that is exceeded already, for a caller that does not need the result. It
     * stays so, and may therefore serve one command after another.
     */
    public static ResultBudget none() {
        ResultBudget none = new ResultBudget(0, 0);
        none.exceeded = true;
        return none;
    }

    /**
     * Lets the store leave pairs on disk: once the result has more than {@code inlineBytes}, as
     * {@code StoredPairs.bytesOf} counts them, the list being built and all later ones are {@code
     * StoredPairs}, and the previous values of puts are read when they are used. The caller must
     * then call {@code StoredPairs.release} on the result, even if the budget is exceeded. This
     * changes neither the contents of a result nor whether it exceeds the budget.
     *
     * @return this budget
     */
    public ResultBudget streamAbove(long inlineBytes) {
        this.inlineBytes = requireNotNegative("inlineBytes", inlineBytes);
        return this;
    }

    /**
     * Bounds the memory of {@code StoredPairs} in key order: once the result has more than {@code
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
     * Saves a {@linkplain #streamAbove streamed} range its second scan, if it is in key order and
     * the first list of a read. The list keeps its keys, without their shared prefixes, for as long
     * as {@code reserve} grants the heap, whatever {@link #rescanAbove} says. After a refusal it
     * drops them, and scans again when it is read.
     *
     * @param reserve receives the list's whole size in bytes before it grows, on the reading thread
     * @return this budget
     */
    public ResultBudget keepKeysWhile(LongPredicate reserve) {
        reserveKeys = reserve;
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
     * #limitSortedKeys} allows, in the same memory. A range beyond that limit becomes {@code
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

    /** Returns whether a limit was passed, which leaves the result incomplete. */
    public boolean isExceeded() {
        return exceeded;
    }

    /** Returns whether the limit that was passed is that of {@link #limitSortedKeys}. */
    public boolean isSortLimitExceeded() {
        return sortLimitExceeded;
    }

    // The store calls the following methods while it builds the result.

    /** Whether a list that starts now may ask {@link #tryKeepKeys}. */
    public boolean mayKeepKeys() {
        return reserveKeys != null && !forCommand && keys == 0;
    }

    /** Returns whether that list may take {@code heapBytes} in all. */
    public boolean tryKeepKeys(long heapBytes) {
        if (heapBytes > reservedKeyBytes
                && requireNonNull(reserveKeys).test(heapBytes + KEPT_BYTES_STEP)) {
            reservedKeyBytes = heapBytes + KEPT_BYTES_STEP;
        }
        return heapBytes <= reservedKeyBytes;
    }

    /**
     * Returns whether a range may leave keys to the index, which do not count as scanned. The index
     * may need a pass over the store for each older revision, so a limited budget allows one. It
     * allows no further range once the deleted keys between the scanned ones may have reached the
     * limit.
     *
     * @param revision as in the range
     */
    public boolean tryUseIndex(long revision) {
        if (indexedRevision == 0 && revision > 0) {
            indexedRevision = revision;
        }
        return !exceeded
                && (scannedMax == Long.MAX_VALUE
                        || (scanned <= scannedMax / HEADS_PER_INDEXED_KEY
                                && (revision <= 0 || revision == indexedRevision)));
    }

    /** Runs a read that changes nothing; see {@link #exceedOnCorruption}. */
    public <T> Optional<T> tryRead(Supplier<T> read) {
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

    /** Counts one pair of the result; returns false if the result has no room for it. */
    public boolean tryAdd(KeyVersion pair, boolean keyOnly) {
        return tryAdd(pair.key().size(), keyOnly ? 0 : pair.valueSize());
    }

    /** Whether a range may sort this many pairs at once. */
    public boolean hasRoomToSort(long pairs) {
        // Only a streamed result can scan again, and this many pairs make it one.
        long inlineKeys = sortsInPasses ? inlineBytes / SizeAccounting.OVERHEAD : 0;
        return pairs <= Math.max(sortedKeysMax, inlineKeys) - sortedKeys;
    }

    /**
     * Ends a scan that is certain to sort more {@code pairs} than passes may.
     *
     * @param cut whether the range has more pairs than its limit
     */
    public void requireRoomForPasses(long pairs, boolean cut) {
        if (!sortsInPasses
                || (cut && forCommand)
                || keysInPasses + pairs > (long) PASSES_MAX * keysPerPass()) {
            sortLimitExceeded = true;
            exceeded = true;
        }
    }

    public int keysPerPass() {
        return Math.clamp(Math.ceilDiv(sortedKeysMax, PAGES_PER_SORT), 1, Integer.MAX_VALUE);
    }

    /** Notes that the writer builds the result, while all other commands wait. */
    public void startCommand() {
        forCommand = true;
        pins.clear();
    }

    /** Counts the pairs of a range that is sorted in passes, and their cost. */
    public void addInPasses(long pairs, long cost) {
        keysInPasses += pairs;
        add(pairs, cost);
    }

    public void addSorted(long pairs) {
        sortedKeys += pairs;
    }

    public boolean tryAdd(int keySize, int valueSize) {
        return add(1, SizeAccounting.OVERHEAD + keySize + valueSize);
    }

    private boolean add(long pairs, long cost) {
        bytes += cost;
        keys += pairs;
        exceeded |= bytes > bytesMax || bytes - keys * SizeAccounting.OVERHEAD > payloadBytesMax;
        return !exceeded;
    }

    /** Whether the result has outgrown what may be loaded at once. */
    public boolean isStreaming() {
        return bytes > inlineBytes;
    }

    /** Whether the result has also outgrown what may be indexed. */
    public boolean isRescanning() {
        return isStreaming() && keys > rescanKeys;
    }

    public void addPin(RevisionPin pin) {
        pins.add(pin);
    }

    /** Call this if the command or the read throws, and so returns no result to be released. */
    public void closePins() {
        pins.forEach(RevisionPin::close);
    }

    /** Counts one key that a range visits; returns false if the range has to stop. */
    public boolean tryScan() {
        scanned++;
        exceeded |= scanned > scannedMax;
        return !exceeded;
    }
}
