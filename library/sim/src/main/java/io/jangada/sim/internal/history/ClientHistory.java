package io.jangada.sim.internal.history;

import java.util.List;

/**
 * All operations of the clients of one store, in any order: the input of a linearizability check.
 * The store was empty at first.
 */
public record ClientHistory(List<ClientOperation> operations) {
    /** The revision of a store before its first write, as in etcd. */
    public static final long FIRST_REVISION = 1;

    /** Copies the list. */
    public ClientHistory {
        operations = List.copyOf(operations);
    }
}
