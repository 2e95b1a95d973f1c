package io.jangada.node.internal.driver;

import io.jangada.node.boot.LogPosition;
import io.jangada.node.internal.runtime.Agent;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Establishes how far a member has caught up. After a start it makes linearizable reads until the
 * {@link StartupGate} opens. From then on it keeps the {@link CommitHint} current, so a hint also
 * proves that the directory once held the complete state.
 */
public final class CatchUpWorker implements Agent {
    /** The pause between two turns that have work. The first commit ends it early. */
    private final long pauseNanos;

    private final Driver<?> driver;
    private final LocalStateLoader localState;
    private final StartupGate startup;
    private final CommitHint hint;
    private final Supplier<CompletableFuture<?>> read;
    private Runnable wake = () -> {};
    private CompletableFuture<?> lastRead = CompletableFuture.completedFuture(null);
    private boolean started;
    private boolean idle;
    private long writtenIndex;

    /**
     * @param read starts a linearizable read that passes {@code startup}
     */
    public CatchUpWorker(
            Driver<?> driver,
            StartupGate startup,
            CommitHint hint,
            Supplier<CompletableFuture<?>> read,
            long pauseNanos) {
        this.pauseNanos = pauseNanos;
        this.driver = driver;
        this.localState = driver.published().localState();
        this.startup = startup;
        this.hint = hint;
        this.read = read;
    }

    /**
     * Sets what the driver calls when this agent is idle and has new work. Before the first turn.
     */
    public void setWake(Runnable wake) {
        this.wake = wake;
    }

    @Override
    public boolean doWork() {
        if (!started) {
            started = true;

            localState.wakeOnCommit(wake);
        }
        if (driver.isStopped()) {
            idle = true;
        } else if (startup.isOpen()) {
            localState.wakeOnCommit(wake); // First, so that no commit goes unnoticed.
            idle = !writeHint();
            if (!idle) {
                localState.wakeOnCommit(null);
            }
        } else if (lastRead.isDone() && driver.published().status().leader() != null) {
            lastRead = read.get();
        }
        return false; // Another turn at once would write the hint for each batch.
    }

    /** Returns false if there was nothing to write. */
    public boolean writeHint() {
        LogPosition committed = localState.committed();
        if (!started
                || !startup.isOpen()
                || driver.isStopped()
                || committed.index() <= writtenIndex) {
            return false;
        }
        writtenIndex = committed.index();
        hint.write(committed);
        return true;
    }

    @Override
    public long patience(long usualNanos) {
        return idle ? usualNanos : Math.min(usualNanos, pauseNanos);
    }
}
