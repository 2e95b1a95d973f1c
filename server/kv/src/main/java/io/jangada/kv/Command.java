package io.jangada.kv;

/**
 * An operation that changes a {@code Store}. Every member applies the same commands in the same
 * order.
 */
public sealed interface Command
        permits Put,
                DeleteRange,
                Txn,
                Compact,
                LeaseGrant,
                LeaseRevoke,
                LeaseKeeper,
                LeaseCheckpoint,
                Disarm,
                Fork {}
