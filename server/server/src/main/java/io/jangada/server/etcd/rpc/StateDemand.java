package io.jangada.server.etcd.rpc;

import io.jangada.frontend.memory.StateMemory.Use;
import io.jangada.kv.Command;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.Operation;
import io.jangada.kv.store.Store;
import io.jangada.server.etcd.state.StateCosts;

/**
 * The most that a proposal adds to the state on the heap, apart from its session's record of it.
 */
record StateDemand(Use use, long bytes) {
    static final StateDemand NONE = new StateDemand(Use.SESSIONS, 0);

    /** The grant of a lease whose ID is in use adds nothing, and gets its usual error. */
    static StateDemand of(Command command, Store store, boolean inSession) {
        if (command instanceof LeaseGrant grant && store.lease(grant.id()) == null) {
            return new StateDemand(Use.LEASES, StateCosts.LEASE_BYTES);
        }
        return inSession && command instanceof Operation operation
                ? new StateDemand(Use.RESPONSES, StateCosts.ofResponse(operation))
                : NONE;
    }
}
