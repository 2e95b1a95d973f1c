package io.jangada.node.internal.driver;

import io.jangada.node.ReadOutcome;
import io.jangada.node.boot.LogPosition;
import io.jangada.node.runtime.Agent;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Establishes how far a member has caught up.
 *
 * <p>The commit index is not durable, so a member cannot tell from its own disk how much of its log
 * it has to apply. Only a read index from the leader tells it (Raft thesis §6.4). After a start,
 * this agent therefore makes linearizable reads until any read has succeeded. From then on it keeps
 * the {@link CommitHint} current, so a hint also proves that the directory once held the complete
 * state.
 */
public final class CatchUpWorker implements Agent {
    /** The pause between two turns that have work. The first commit ends it early. */
    private final long pauseNanos;

    private final Driver<?> driver;
    private final LocalStateLoader localState;

    private final CommitHint hint;
    private final Supplier<CompletableFuture<?>> read;
    private Runnable wake = () -> {};
    private CompletableFuture<?> lastRead = CompletableFuture.completedFuture(null);
    private volatile boolean caughtUp;
    private boolean started;
    private boolean idle;
    private long writtenIndex;
    private long durableRemovalIndex;

    /**
     * @param read starts a linearizable read that passes {@link #track}
     */
    public CatchUpWorker(
            Driver<?> driver,
            CommitHint hint,
            Supplier<CompletableFuture<?>> read,
            long pauseNanos) {
        this.pauseNanos = pauseNanos;
        this.driver = driver;
        this.localState = driver.parts.localState;

        this.hint = hint;
        this.read = read;
    }

    /**
     * Sets what the driver calls when this agent is idle and has new work. Before the first turn.
     */
    public void setWake(Runnable wake) {
        this.wake = wake;
    }

    /** Returns a future that completes like {@code read}, once {@link #hasCaughtUp} shows it. */
    public CompletableFuture<ReadOutcome> track(CompletableFuture<ReadOutcome> read) {
        return caughtUp ? read : read.thenApply(this::observe);
    }

    private ReadOutcome observe(ReadOutcome outcome) {
        if (outcome instanceof ReadOutcome.Ready) {
            caughtUp = true;
        }
        return outcome;
    }

    /** Whether a linearizable read has succeeded since the start. Any thread. */
    public boolean hasCaughtUp() {
        return caughtUp;
    }

    @Override
    public boolean doWork() {
        if (!started) {
            started = true;

            localState.wakeOnCommit(wake);
        }
        if (driver.isStopped()) {
            idle = true;
        } else if (caughtUp) {
            localState.wakeOnCommit(wake); // First, so that no commit goes unnoticed.
            idle = !writeHint();
            if (!idle) {
                localState.wakeOnCommit(null);
            }
        } else if (lastRead.isDone() && driver.status().leader() != null) {
            lastRead = read.get();
        }
        return false; // Another turn at once would write the hint for each batch.
    }

    /** Returns false if there was nothing to write. */
    public boolean writeHint() {
        long removalIndex = localState.removalIndex(); // First, so that the hint covers it.
        LogPosition committed = localState.committed();
        boolean provesRemoval = removalIndex > durableRemovalIndex;
        boolean isDue = provesRemoval || committed.index() > writtenIndex;
        if (!started || !caughtUp || driver.isStopped() || !isDue) {
            return false;
        }
        writtenIndex = committed.index();
        durableRemovalIndex = removalIndex;
        hint.write(committed, /* durably= */ provesRemoval);
        return true;
    }

    @Override
    public long patience(long usualNanos) {
        return idle ? usualNanos : Math.min(usualNanos, pauseNanos);
    }
}
