package io.jangada.node.internal.member;

import io.jangada.node.LatencyListener;
import io.jangada.node.NodeMetrics;
import io.jangada.node.internal.apply.QueryRunner;
import io.jangada.node.internal.context.MemberContext;
import io.jangada.node.internal.driver.Driver;
import io.jangada.node.internal.queue.DriverInbox;

import java.util.Optional;

/** Reads the metrics from the parts of a member. */
record MemberMetrics(Driver<?> driver, MemberContext<?> context, QueryRunner queries)
        implements NodeMetrics {

    @Override
    public boolean isRunning() {
        return !driver.isStopped();
    }

    @Override
    public long pendingProposalBytes() {
        return context.proposals().bytes();
    }

    @Override
    public int pendingReads() {
        return context.reads().pending();
    }

    @Override
    public int pendingQueries() {
        return queries.pendingQueries();
    }

    @Override
    public int inboxFrames() {
        DriverInbox inbox = context.inbox();
        return inbox.controlFrames() + inbox.appendFrames() + inbox.chunkFrames();
    }

    @Override
    public long walQueuedBytes() {
        return context.wal().queuedBytes();
    }

    @Override
    public long bufferedBytes() {
        DriverInbox inbox = context.inbox();
        return context.wal().recentBytes() + inbox.appendBytes() + inbox.chunkBytes();
    }

    @Override
    public long snapshotsWritten() {
        return driver.parts.snapshots.saver().completedWrites();
    }

    @Override
    public long snapshotFailures() {
        return context.snapshotWorker().guard().failures();
    }

    @Override
    public Optional<Throwable> lastSnapshotFailure() {
        return Optional.ofNullable(context.snapshotWorker().guard().lastFailure());
    }

    @Override
    public long snapshotBytes() {
        return context.snapshotWorker().newestBytes();
    }

    @Override
    public int damagedEntries() {
        return driver.parts.repairs.damagedCount();
    }

    @Override
    public long damagedEntriesFound() {
        return driver.parts.repairs.foundCount();
    }

    @Override
    public long entriesRepaired() {
        return driver.parts.repairs.repairedCount();
    }

    @Override
    public boolean awaitsRepairSnapshot() {
        return driver.parts.repairs.awaitsSnapshot();
    }

    @Override
    public boolean isRepairSnapshotPromised() {
        return driver.parts.repairs.isSnapshotPromised();
    }

    @Override
    public long scrubbedBytes() {
        return context.wal().scrubber().bytesRead();
    }

    @Override
    public long scrubPasses() {
        return context.wal().scrubber().passes();
    }

    @Override
    public void addLatencyListener(LatencyListener listener) {
        driver.parts.latencies.add(listener);
    }

    @Override
    public void removeLatencyListener(LatencyListener listener) {
        driver.parts.latencies.remove(listener);
    }
}
