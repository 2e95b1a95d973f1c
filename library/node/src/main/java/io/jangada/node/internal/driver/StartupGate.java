package io.jangada.node.internal.driver;

import io.jangada.node.ReadOutcome;
import io.jangada.node.internal.membership.VersionTracker;

import java.util.concurrent.CompletableFuture;

/**
 * Decides when a member that has started may serve its local state.
 *
 * <p>The commit index is not durable, so a member cannot tell from its own disk how much of its log
 * it has to apply. Only a read index from the leader tells it (Raft thesis §6.4). The gate opens
 * with the first linearizable read that succeeds, and never closes again. That read also waits for
 * {@link VersionTracker#settled}, so that a new cluster serves its first client at its final
 * version. Thread-safe.
 */
public final class StartupGate {
    private final CompletableFuture<Void> versionSettled;
    private volatile boolean open;

    public StartupGate(CompletableFuture<Void> versionSettled) {
        this.versionSettled = versionSettled;
    }

    /** Returns a future that completes like {@code read}, after the gate has seen the outcome. */
    public CompletableFuture<ReadOutcome> track(CompletableFuture<ReadOutcome> read) {
        return open ? read : read.thenCompose(this::awaitVersion).thenApply(this::observe);
    }

    private CompletableFuture<ReadOutcome> awaitVersion(ReadOutcome outcome) {
        return outcome instanceof ReadOutcome.Ready
                ? versionSettled.thenApply(ignored -> outcome)
                : CompletableFuture.completedFuture(outcome);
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
