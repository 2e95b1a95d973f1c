package io.jangada.server.etcd.kv;

import io.jangada.kv.Compact;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.Store;
import io.jangada.kv.auth.Caller;
import io.jangada.node.Outcome;
import io.jangada.server.etcd.state.Replica;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Compacts the key history periodically. Only the leader proposes a compaction, but followers
 * sample revisions too, so that a new leader knows which revisions are old.
 */
public final class AutoCompaction implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(AutoCompaction.class.getName());

    private final Replica replica;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().name("jangada-compaction").daemon().factory());

    /** How much history to keep. */
    public sealed interface Policy {}

    /** Keeps the history of the most recent {@code period}. */
    public record Time(Duration period) implements Policy {}

    /** Keeps the last {@code count} revisions. */
    public record Revisions(long count) implements Policy {}

    /**
     * @param policy null to disable auto-compaction
     */
    public AutoCompaction(Replica replica, @Nullable Policy policy) {
        this.replica = replica;
        if (policy != null) {
            RetentionTracker retention = new RetentionTracker(policy);
            long intervalNanos = retention.checkInterval().toNanos();
            var _ =
                    thread.scheduleAtFixedRate(
                            () -> compactIfDue(retention),
                            intervalNanos,
                            intervalNanos,
                            TimeUnit.NANOSECONDS);
        }
    }

    private void compactIfDue(RetentionTracker retention) {
        try {
            Store store = replica.store();
            long revision =
                    retention.nextCompactRevision(
                            System.nanoTime(), store.revision(), store.compactRevision());
            if (revision > 0 && replica.isTrustedLeader()) {
                replica.propose(
                        Caller.MEMBER,
                        new Compact(revision),
                        outcome -> logIfFailed(revision, outcome));
            }
        } catch (RuntimeException | Error fault) {
            // An uncaught exception would cancel the periodic task.
            LOG.log(System.Logger.Level.ERROR, "auto-compaction failed", fault);
        }
    }

    /**
     * {@code COMPACTED} is no failure: a client or an earlier leader may already have compacted
     * further.
     */
    private void logIfFailed(long revision, Outcome<Result> outcome) {
        if (outcome instanceof Outcome.Applied<Result>(long _, Refusal refusal)
                && refusal != Refusal.COMPACTED) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "auto-compaction to revision " + revision + " failed: " + refusal);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
