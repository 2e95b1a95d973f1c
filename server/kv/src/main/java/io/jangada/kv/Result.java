package io.jangada.kv;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The result of a {@link Command} or a read. A {@link TxnResult} never contains a {@link Refusal}:
 * one rejected operation rejects the whole transaction.
 */
public sealed interface Result permits Result.Answer, Refusal {

    /** The result of an operation that succeeded. */
    sealed interface Answer extends Result {
        /**
         * The store's revision after the operation. Within a transaction, it is the old revision
         * until the first write and the new one from then on.
         */
        long revision();
    }

    /**
     * The result of a {@link Put}.
     *
     * @param prev the replaced version; null if there was none or it was not requested
     */
    record PutResult(long revision, @Nullable KeyValue prev) implements Answer {}

    /**
     * The result of a {@link DeleteRange}.
     *
     * @param deleted the number of deleted keys
     * @param prevs the deleted pairs in key order; empty unless they were requested
     */
    record DeleteResult(long revision, long deleted, List<KeyValue> prevs) implements Answer {}

    /**
     * The result of a {@link Range}.
     *
     * @param revision the store's current revision, not the one that was read
     * @param more whether the limit left keys out
     * @param count the number of keys in the range at the revision read, ignoring limit and filter
     */
    record RangeResult(long revision, List<KeyValue> kvs, boolean more, long count)
            implements Answer {}

    /**
     * The result of a {@link Txn}.
     *
     * @param revision the store's revision after the transaction, including its nested ones
     * @param succeeded whether all compares were true
     * @param results one result for each operation of the executed branch
     */
    record TxnResult(long revision, boolean succeeded, List<Answer> results) implements Answer {}

    /** The result of a {@link Compact}. */
    record CompactResult(long revision) implements Answer {}

    /** The result of a lease, alarm or auth command, which reports only the revision. */
    record Done(long revision) implements Answer {}
}
