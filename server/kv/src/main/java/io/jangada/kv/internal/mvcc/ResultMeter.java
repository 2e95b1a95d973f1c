package io.jangada.kv.internal.mvcc;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.KeyVersion;
import io.jangada.kv.Result;
import io.jangada.kv.engine.EngineException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** Counts a result while it is built, against the limits that {@code ResultBudget} describes. */
public final class ResultMeter {
    /** How many times more pairs a sort in passes may have than a sort in memory. */
    public static final int SORT_IN_PASSES_FACTOR = 16;

    /** A pass of a sort selects this fraction of the pairs that may be sorted at once. */
    private static final int PAGES_PER_SORT = 4;

    private static final int PASSES_MAX = SORT_IN_PASSES_FACTOR * PAGES_PER_SORT;

    /** A range that uses the index may pass a block of deleted keys for each live one. */
    private static final int HEADS_PER_INDEXED_KEY = 128;

    private static final long KEPT_BYTES_STEP = 64 << 10;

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
    private boolean exemptsIndexedKeys;
    private @Nullable LongPredicate reserveKeys;
    private long reservedKeyBytes;

    /** The one given revision that ranges may read through the index; 0 until the first does. */
    private long indexedRevision;

    /** The pins of what the result has left on disk. */
    private final List<RevisionPin> pins = new ArrayList<>(0);

    public ResultMeter(long bytesMax, long keysMax, long scannedMax) {
        this.bytesMax = bytesMax;
        this.keysMax = keysMax;
        this.scannedMax = scannedMax;
    }

    public void exceed() {
        exceeded = true;
    }

    public void streamAbove(long inlineBytes) {
        this.inlineBytes = requireNotNegative("inlineBytes", inlineBytes);
    }

    public void rescanAbove(long keys) {
        rescanKeys = requireNotNegative("keys", keys);
    }

    public void keepKeysWhile(LongPredicate reserve) {
        reserveKeys = reserve;
    }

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

    public void limitSortedKeys(long keysMax) {
        sortedKeysMax = requireNotNegative("keysMax", keysMax);
    }

    public void sortInPasses() {
        sortsInPasses = true;
    }

    public void limitPayload(long bytesMax) {
        payloadBytesMax = requireNotNegative("bytesMax", bytesMax);
    }

    public void exceedOnCorruption() {
        exceedsOnCorruption = true;
    }

    public void exemptIndexedKeys() {
        exemptsIndexedKeys = true;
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
                        || (exemptsIndexedKeys
                                && scanned <= scannedMax / HEADS_PER_INDEXED_KEY
                                && (revision <= 0 || revision == indexedRevision)));
    }

    public boolean isExceeded() {
        return exceeded;
    }

    public boolean isSortLimitExceeded() {
        return sortLimitExceeded;
    }

    public long keys() {
        return keys;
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

    /** Ends a scan early that is certain to add {@code pairs} once it has sorted them. */
    public void requireRoomFor(long pairs) {
        exceeded |= pairs > keysMax - keys;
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
        exceeded |=
                bytes > bytesMax
                        || keys > keysMax
                        || bytes - keys * SizeAccounting.OVERHEAD > payloadBytesMax;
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

    /**
     * The heap that a list which starts now may take for its keys without asking: the inline size
     * for the first list of a read, and otherwise 0.
     */
    public long freeKeyBytes() {
        return !forCommand && keys == 0 ? inlineBytes : 0;
    }

    public void addPin(RevisionPin pin) {
        pins.add(pin);
    }

    /** Call this if the command or the read throws, and so returns no result to be released. */
    public void closePins() {
        pins.forEach(RevisionPin::close);
    }

    /**
     * Builds a read's result. If that throws, the budget is as before and no new pin stays open.
     */
    public Result rollBackOnFailure(Supplier<Result> request) {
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
            closePins();
            throw failure;
        }
    }

    /** Counts one key that a range visits; returns false if the range has to stop. */
    public boolean tryScan() {
        scanned++;
        exceeded |= scanned > scannedMax;
        return !exceeded;
    }
}
