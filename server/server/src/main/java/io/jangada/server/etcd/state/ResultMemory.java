package io.jangada.server.etcd.state;

import io.jangada.kv.KeyValue;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.internal.disk.StoredPairs;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.UnaryOperator;

/** Tells what a result holds on the heap and what it has left on disk. */
public final class ResultMemory {
    /** The result of one operation, and its part of the response. */
    private static final long ANSWER_BYTES = 128;

    private ResultMemory() {}

    /** Returns the size of a result with all its pairs loaded. */
    public static long loadedBytes(Result result) {
        return StoredPairs.bytesOf(result) + ANSWER_BYTES * answers(result);
    }

    private static long answers(Result result) {
        long count = 1;
        if (result instanceof Result.TxnResult txn) {
            for (Result.Answer inner : txn.results()) {
                count += answers(inner);
            }
        }
        return count;
    }

    /** Returns the heap that only {@code result} holds. */
    public static long heapBytes(Result result) {
        if (result instanceof Result.TxnResult txn) {
            long sum = ANSWER_BYTES;
            for (Result.Answer inner : txn.results()) {
                sum += heapBytes(inner);
            }
            return sum;
        }
        KeyValue previous = storedPrevious(result);
        if (previous != null) {
            return ANSWER_BYTES + StoredPairs.bytesOf(result) - previous.value().size();
        }
        List<KeyValue> pairs = pairs(result);
        if (pairs instanceof StoredPairs stored) {
            return ANSWER_BYTES + stored.heapBytes();
        }
        return ANSWER_BYTES + StoredPairs.bytesOf(result);
    }

    /**
     * Returns the heap that reading the pairs of {@code result} in order takes in addition. It is 0
     * unless that scans the store, which may take long.
     */
    public static long scanBytes(Result result) {
        if (result instanceof Result.TxnResult txn) {
            return txn.results().stream().mapToLong(ResultMemory::scanBytes).max().orElse(0);
        }
        return pairs(result) instanceof StoredPairs stored ? stored.scanBytes() : 0;
    }

    /** Returns whether {@code result} has pairs on disk, and so must be released. */
    public static boolean hasStoredPairs(Result result) {
        return result instanceof Result.TxnResult txn
                ? txn.results().stream().anyMatch(ResultMemory::hasStoredPairs)
                : pairs(result) instanceof StoredPairs || storedPrevious(result) != null;
    }

    /** Returns a copy of the result in which each pair is replaced. */
    public static Result.Answer mapPairs(Result.Answer result, UnaryOperator<KeyValue> mapper) {
        return switch (result) {
            case Result.PutResult put ->
                    put.prev() == null
                            ? put
                            : new Result.PutResult(put.revision(), mapper.apply(put.prev()));
            case Result.DeleteResult delete ->
                    new Result.DeleteResult(
                            delete.revision(),
                            delete.deleted(),
                            delete.prevs().stream().map(mapper).toList());
            case Result.RangeResult range ->
                    new Result.RangeResult(
                            range.revision(),
                            range.kvs().stream().map(mapper).toList(),
                            range.more(),
                            range.count());
            case Result.TxnResult txn ->
                    new Result.TxnResult(
                            txn.revision(),
                            txn.succeeded(),
                            txn.results().stream().map(each -> mapPairs(each, mapper)).toList());
            case Result.CompactResult _, Result.Done _ -> result;
        };
    }

    /** Returns the previous pair of a put if its value is on disk, and otherwise null. */
    private static @Nullable KeyValue storedPrevious(Result result) {
        KeyValue previous = result instanceof Result.PutResult put ? put.prev() : null;
        return previous != null && StoredPairs.isStored(previous) ? previous : null;
    }

    private static List<KeyValue> pairs(Result result) {
        return switch (result) {
            case Result.RangeResult range -> range.kvs();
            case Result.DeleteResult delete -> delete.prevs();
            case Result.PutResult _,
                    Result.TxnResult _,
                    Result.CompactResult _,
                    Result.Done _,
                    Refusal _ ->
                    List.of();
        };
    }
}
