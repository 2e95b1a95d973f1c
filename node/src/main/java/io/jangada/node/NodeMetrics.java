package io.jangada.node;

import io.jangada.node.internal.apply.QueryRunner;
import io.jangada.node.internal.context.MemberContext;
import io.jangada.node.internal.driver.Driver;
import io.jangada.node.internal.queue.DriverInbox;

import java.util.Optional;

/**
 * A live view of a member's queue depths and latencies, which complements {@link Stats} and {@link
 * Node#status}. Any thread may use it, also after the member has stopped.
 */
public final class NodeMetrics {
    private final Driver<?> driver;
    private final MemberContext<?> parts;
    private final QueryRunner queries;
    private final DriverInbox inbox;

    NodeMetrics(Driver<?> driver, MemberContext<?> parts, QueryRunner queries) {
        this.driver = driver;
        this.parts = parts;
        this.queries = queries;
        this.inbox = parts.inbox();
    }

    /** Returns false once the member is closed or has failed. */
    public boolean isRunning() {
        return !driver.isStopped();
    }

    /** Returns the size of the commands that {@link Stats#proposalsPending} counts. */
    public long pendingProposalBytes() {
        return parts.proposals().bytes();
    }

    /** Returns the number of linearizable reads that wait for the leader or the apply thread. */
    public int pendingReads() {
        return parts.reads().pending();
    }

    /** Returns the number of queries that wait for the apply thread or are running. */
    public int pendingQueries() {
        return queries.queue().size();
    }

    /** Returns the number of frames from peers that wait for the Raft thread. */
    public int inboxFrames() {
        return inbox.controlFrames() + inbox.appendFrames() + inbox.chunkFrames();
    }

    /** Returns the bytes that wait to become durable in the write-ahead log. */
    public long walQueuedBytes() {
        return parts.journal().queuedBytes();
    }

    /** Returns the payload bytes in the log's cache and in the received frames that wait. */
    public long bufferedBytes() {
        return parts.journal().recentBytes() + inbox.appendBytes() + inbox.chunkBytes();
    }

    /** Returns the number of snapshots that the member has written since it started. */
    public long snapshotsWritten() {
        return driver.snapshotSaver().completedWrites();
    }

    /** Returns how often taking, reading or closing a snapshot has thrown since the start. */
    public long snapshotFailures() {
        return parts.snapshotWorker().guard().failures();
    }

    /** Returns what the state machine threw at the last of the {@link #snapshotFailures}. */
    public Optional<Throwable> lastSnapshotFailure() {
        return Optional.ofNullable(parts.snapshotWorker().guard().lastFailure());
    }

    /** Returns the size of the newest snapshot on disk, or 0 if there is none. */
    public long snapshotBytes() {
        return parts.snapshotWorker().newestBytes();
    }

    /** Returns the number of log entries that are damaged and not repaired yet. */
    public int damagedEntries() {
        return driver.repairs().damagedCount();
    }

    /** Returns the number of log entries that the member has found damaged since it started. */
    public long damagedEntriesFound() {
        return driver.repairs().foundCount();
    }

    /** Returns the number of damaged entries of which the member has stored an intact copy. */
    public long entriesRepaired() {
        return driver.repairs().repairedCount();
    }

    /** Returns whether the member applies nothing until a peer's snapshot repairs its state. */
    public boolean awaitsRepairSnapshot() {
        return driver.repairs().awaitsSnapshot();
    }

    /** Returns whether a peer is preparing or sending the snapshot that the member awaits. */
    public boolean isRepairSnapshotPromised() {
        return driver.repairs().isSnapshotPromised();
    }

    /** Returns the bytes of the log that scrubbing has read since the member started. */
    public long scrubbedBytes() {
        return parts.journal().scrubbedBytes();
    }

    /** Returns the number of complete passes of scrubbing over the log. */
    public long scrubPasses() {
        return parts.journal().scrubPasses();
    }

    /**
     * Adds a listener for latency samples, unless it is already added. The member takes samples
     * only while it has a listener.
     *
     * @throws IllegalStateException if the member already has 16 latency listeners
     */
    public void addLatencyListener(LatencyListener listener) {
        driver.published().latencies().add(listener);
    }

    /** Removes a listener. A call that has already begun may still arrive. */
    public void removeLatencyListener(LatencyListener listener) {
        driver.published().latencies().remove(listener);
    }
}
