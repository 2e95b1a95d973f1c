package io.jangada.raft.internal;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/**
 * An event from the repair of a damaged log, which the driver passes to {@link Raft#repair}. A
 * <em>damaged</em> entry is one whose index and term are known, and whose payload cannot be read.
 * The core holds no payloads, so it treats such an entry like any other once it is trusted.
 */
public sealed interface RepairInput {
    /**
     * A suspect entry has been obtained again, and is durable. It stays suspect until it is {@link
     * Trusted}.
     *
     * @param size the size of its payload in bytes
     * @param configuration null unless it is a configuration entry
     */
    record Restored(long index, int size, @Nullable Members configuration) implements RepairInput {}

    /**
     * The entries up to {@code index} are no longer suspect. Each of them must have been durable,
     * and the core must know its term, its size and the configuration that it holds, if any.
     */
    record Trusted(long index) implements RepairInput {}

    /**
     * The servers in {@code absentAt} lack this leader's damaged entry at {@code index}, and said
     * so while {@code term} was their durable term.
     *
     * <p>If that proves that the entry was never committed, the leader steps down and returns an
     * empty {@link Output.Append} that truncates its log there. Otherwise nothing happens.
     */
    record Missing(long term, long index, Set<ServerId> absentAt) implements RepairInput {}
}
