package io.jangada.client;

import com.google.protobuf.ByteString;

import java.util.List;

/**
 * A key-value request, sent on its own or as part of a transaction. Operations are immutable:
 * methods that set an option return a copy.
 */
public sealed interface Operation {

    /**
     * Writes one key.
     *
     * @param lease the ID of the lease to attach, 0 for none
     * @param previous whether to return the previous key and value
     * @param keepValue whether to keep the current value; {@code value} must then be empty
     * @param keepLease whether to keep the current lease; {@code lease} must then be 0
     */
    record Put(
            ByteString key,
            ByteString value,
            long lease,
            boolean previous,
            boolean keepValue,
            boolean keepLease)
            implements Operation {

        /** Returns a put without options. */
        public static Put of(ByteString key, ByteString value) {
            return new Put(key, value, 0, false, false, false);
        }

        /** Returns a put of a UTF-8 key and value, without options. */
        public static Put of(String key, String value) {
            return of(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value));
        }

        /** Attaches the key to a lease. */
        public Put lease(long id) {
            return new Put(key, value, id, previous, keepValue, keepLease);
        }

        /** Requests the previous key and value. */
        public Put withPrevious() {
            return new Put(key, value, lease, true, keepValue, keepLease);
        }
    }

    /**
     * Reads a range of keys.
     *
     * @param limit the most keys to return, 0 for all
     * @param revision the revision to read at, 0 for the latest
     * @param serializable whether the member may respond from its local state, which may be stale
     * @param bounds filters the keys by their create and modification revisions
     */
    record Get(
            Range range,
            long limit,
            long revision,
            Sort sort,
            Order order,
            boolean serializable,
            boolean keysOnly,
            boolean countOnly,
            Bounds bounds)
            implements Operation {

        /** Returns a linearizable read of all keys in the range, at the latest revision. */
        public static Get of(Range range) {
            return new Get(range, 0, 0, Sort.KEY, Order.NONE, false, false, false, Bounds.NONE);
        }

        /** Limits the number of keys returned; 0 means no limit. */
        public Get limit(long keys) {
            return new Get(
                    range, keys, revision, sort, order, serializable, keysOnly, countOnly, bounds);
        }

        /** Reads the keys as they were at a past revision. */
        public Get atRevision(long wanted) {
            return new Get(
                    range, limit, wanted, sort, order, serializable, keysOnly, countOnly, bounds);
        }

        /** Sorts the result. */
        public Get sorted(Sort by, Order direction) {
            return new Get(
                    range,
                    limit,
                    revision,
                    by,
                    direction,
                    serializable,
                    keysOnly,
                    countOnly,
                    bounds);
        }

        /** Makes the read serializable: it needs no quorum, and may be stale. */
        public Get asSerializable() {
            return new Get(range, limit, revision, sort, order, true, keysOnly, countOnly, bounds);
        }

        /** Requests only the keys. */
        public Get withoutValues() {
            return new Get(
                    range, limit, revision, sort, order, serializable, true, countOnly, bounds);
        }

        /** Requests only the number of keys. */
        public Get countingOnly() {
            return new Get(
                    range, limit, revision, sort, order, serializable, keysOnly, true, bounds);
        }
    }

    /**
     * Deletes a range of keys.
     *
     * @param previous whether to return the deleted keys and values
     */
    record Delete(Range range, boolean previous) implements Operation {

        /** Returns a delete without options. */
        public static Delete of(Range range) {
            return new Delete(range, false);
        }

        /** Requests the deleted keys and values. */
        public Delete withPrevious() {
            return new Delete(range, true);
        }
    }

    /**
     * A transaction: runs {@code success} if every comparison is true, and {@code failure}
     * otherwise. The chosen branch is applied atomically, at one revision.
     */
    record Txn(List<Compare> compares, List<Operation> success, List<Operation> failure)
            implements Operation {

        public Txn {
            compares = List.copyOf(compares);
            success = List.copyOf(success);
            failure = List.copyOf(failure);
        }

        /** Starts a transaction with these conditions and empty branches. */
        public static Txn when(Compare... compares) {
            return new Txn(List.of(compares), List.of(), List.of());
        }

        /** Sets the operations to run if every comparison is true. */
        public Txn then(Operation... operations) {
            return new Txn(compares, List.of(operations), failure);
        }

        /** Sets the operations to run if any comparison is false. */
        public Txn otherwise(Operation... operations) {
            return new Txn(compares, success, List.of(operations));
        }
    }

    /**
     * Inclusive bounds on the create and modification revisions of the keys to return; 0 means
     * unbounded.
     */
    record Bounds(long minCreated, long maxCreated, long minModified, long maxModified) {
        public static final Bounds NONE = new Bounds(0, 0, 0, 0);
    }

    /** The field to sort a result by. */
    enum Sort {
        KEY,
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        VALUE
    }

    /**
     * The sort direction. {@code NONE} also sorts in ascending order, but lets the server stop
     * reading at the limit.
     */
    enum Order {
        NONE,
        ASCENDING,
        DESCENDING
    }
}
