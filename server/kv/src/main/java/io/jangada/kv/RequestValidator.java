package io.jangada.kv;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Validates requests without looking at the store. Code that accepts requests from clients must
 * check them here before proposing them; the store relies on that. Each method returns the first
 * violation, or null if the request is valid. Thread-safe.
 */
public final class RequestValidator {

    /** The maximum nesting depth of transactions, whatever the limit on operations. */
    public static final int DEPTH_MAX = 128;

    /**
     * A flat transaction has three lists (compares and two branches), each of which may be full of
     * reads.
     */
    private static final long READS_PER_OPERATION = 3;

    /** The maximum TTL of a lease, in seconds. */
    public static final long TTL_MAX = 9_000_000_000L;

    private RequestValidator() {}

    /** Checks a command of any kind. */
    public static @Nullable Refusal check(Command command, int operationsMax) {
        return switch (command) {
            case Put put -> check(put);
            case DeleteRange delete -> check(delete);
            case Txn txn -> check(txn, operationsMax);
            case LeaseGrant grant -> grant.ttl() > TTL_MAX ? Refusal.LEASE_TTL_TOO_LARGE : null;
            case Compact _, LeaseRevoke _, LeaseKeeper _, LeaseCheckpoint _, Disarm _, Fork _ ->
                    null;
        };
    }

    /** Checks that the key is not empty. */
    public static @Nullable Refusal check(Range range) {
        return check(range.keyRange());
    }

    /** Checks that the key is not empty. */
    public static @Nullable Refusal check(DeleteRange delete) {
        return check(delete.keyRange());
    }

    /**
     * Checks that the key is not empty, and that the put supplies no value or lease that it is to
     * keep.
     */
    public static @Nullable Refusal check(Put put) {
        if (put.key().isEmpty()) {
            return Refusal.KEY_NOT_PROVIDED;
        }
        if (put.ignoreValue() && !put.value().isEmpty()) {
            return Refusal.VALUE_PROVIDED;
        }
        if (put.ignoreLease() && put.lease() != 0) {
            return Refusal.LEASE_PROVIDED;
        }
        return null;
    }

    /**
     * Checks the length of a transaction's lists, each of its operations, and that no branch writes
     * a key twice. A nested transaction's limit is its parent's limit minus the parent's longest
     * list, starting from {@code operationsMax}. The whole tree may hold three times that many
     * reads.
     */
    public static @Nullable Refusal check(Txn txn, int operationsMax) {
        Refusal refusal = check(txn, operationsMax, 1);
        if (refusal != null) {
            return refusal;
        }
        if (countReads(txn) > READS_PER_OPERATION * operationsMax) {
            return Refusal.TOO_MANY_OPERATIONS;
        }
        return TxnWriteSet.hasCollision(txn.success()) || TxnWriteSet.hasCollision(txn.failure())
                ? Refusal.DUPLICATE_KEY
                : null;
    }

    /**
     * Counts the reads of a transaction, including nested ones. They are limited because each may
     * cover the whole store, and one request could hold many thousands.
     */
    private static long countReads(Txn txn) {
        long reads = countReads(txn.success()) + countReads(txn.failure());
        for (Compare compare : txn.compares()) {
            reads += compare.keyRange().isSingleKey() ? 0 : 1;
        }
        return reads;
    }

    private static long countReads(List<Operation> operations) {
        long reads = 0;
        for (Operation operation : operations) {
            reads +=
                    switch (operation) {
                        case Range _ -> 1;
                        case Put put -> put.prevKv() ? 1 : 0;
                        case DeleteRange delete -> delete.prevKv() ? 1 : 0;
                        case Txn nested -> countReads(nested);
                    };
        }
        return reads;
    }

    private static @Nullable Refusal check(Txn txn, int budget, int depth) {
        int longest = Math.max(txn.success().size(), txn.failure().size());
        longest = Math.max(txn.compares().size(), longest);
        if (longest > budget || depth > DEPTH_MAX) {
            return Refusal.TOO_MANY_OPERATIONS;
        }
        for (Compare compare : txn.compares()) {
            if (compare.keyRange().key().isEmpty()) {
                return Refusal.KEY_NOT_PROVIDED;
            }
        }
        Refusal refusal = check(txn.success(), budget - longest, depth);
        return refusal != null ? refusal : check(txn.failure(), budget - longest, depth);
    }

    private static @Nullable Refusal check(List<Operation> operations, int budget, int depth) {
        for (Operation operation : operations) {
            Refusal refusal =
                    switch (operation) {
                        case Range range -> check(range);
                        case Put put -> check(put);
                        case DeleteRange delete -> check(delete);
                        case Txn nested -> check(nested, budget, depth + 1);
                    };
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    private static @Nullable Refusal check(KeyRange keyRange) {
        return keyRange.key().isEmpty() ? Refusal.KEY_NOT_PROVIDED : null;
    }
}
