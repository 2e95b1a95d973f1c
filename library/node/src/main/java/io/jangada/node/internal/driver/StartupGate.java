package io.jangada.node.internal.driver;

import io.jangada.node.ReadOutcome;

import java.util.concurrent.CompletableFuture;

/**
 * Decides when a member that has started may serve its local state.
 *
 * <p>The commit index is not durable, so a member cannot tell from its own disk how much of its log
 * it has to apply. Only a read index from the leader tells it (Raft thesis §6.4). The gate opens
 * with the first linearizable read that succeeds, and never closes again. Thread-safe.
 */
public final class StartupGate {
    private volatile boolean open;

    /** Returns a future that completes like {@code read}, after the gate has seen the outcome. */
    public CompletableFuture<ReadOutcome> track(CompletableFuture<ReadOutcome> read) {
        return open ? read : read.thenApply(this::observe);
    }

    private ReadOutcome observe(ReadOutcome outcome) {
        if (outcome instanceof ReadOutcome.Ready) {
            open = true;
        }
        return outcome;
    }

    public boolean isOpen() {
        return open;
    }
}
