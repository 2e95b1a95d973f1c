package io.jangada.server.etcd.rpc;

import io.grpc.Status;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.kv.Command;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Txn;
import io.jangada.kv.engine.StorageEngine;

import org.jspecify.annotations.Nullable;

import java.util.stream.Stream;

/** Refuses puts whose keys the engine has no memory for; see {@link StorageEngine#keyBytesMax}. */
final class KeyLengthLimit {
    private KeyLengthLimit() {}

    /** Returns the error for {@code command}, or null if it may be proposed. */
    static @Nullable Status check(MemoryBudget budget, Command command, int keyBytesMax) {
        if (keyBytesMax == Integer.MAX_VALUE
                || !(command instanceof Operation operation)
                || longestKeyPut(operation) <= keyBytesMax) {
            return null;
        }
        return Status.RESOURCE_EXHAUSTED.withDescription(
                ("etcdserver: too many long keys: this member has no memory for more keys above"
                                + " %d bytes; delete some and compact, or %s")
                        .formatted(keyBytesMax, budget.advice()));
    }

    private static int longestKeyPut(Operation operation) {
        if (operation instanceof Txn txn) {
            return Stream.concat(txn.success().stream(), txn.failure().stream())
                    .mapToInt(KeyLengthLimit::longestKeyPut)
                    .max()
                    .orElse(0);
        }
        return operation instanceof Put put ? put.key().size() : 0;
    }
}
