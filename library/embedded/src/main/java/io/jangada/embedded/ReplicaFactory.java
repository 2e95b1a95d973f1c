package io.jangada.embedded;

import java.io.IOException;

/**
 * Supplies the state machine and the settings of each replica of a {@link RaftHost}.
 *
 * @param <R> the result type of the state machines
 */
@FunctionalInterface
public interface ReplicaFactory<R> {
    /**
     * Returns a new builder with a new state machine, whenever a replica is created, reopened or
     * restored. The host closes a machine that is {@link AutoCloseable} after its last use. Before
     * a creation or a move, it asks for one more machine, with a temporary directory, only to
     * compare its command codec with those of the other hosts.
     *
     * <p>The host's threads call this for several groups at once. It may block, but must not wait
     * for the host. If it throws, only this group {@linkplain RaftHost#failedGroups fails}. So it
     * does if the builder has a setting that belongs to the host: the name, the directory, an id,
     * an address, TLS, the executor, the timing of elections or a leader priority.
     */
    RaftNodeBuilder<R> create(GroupReplica replica) throws IOException;
}
