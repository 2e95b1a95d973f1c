package io.jangada.node;

import java.util.Optional;

/**
 * A live view of a member's queue depths and latencies, which complements {@link Stats} and {@link
 * Node#status}. Any thread may use it, also after the member has stopped.
 */
public interface NodeMetrics {
    /** Returns false once the member is closed or has failed. */
    boolean isRunning();

    /** Returns the size of the commands that {@link Stats#proposalsPending} counts. */
    long pendingProposalBytes();

    /** Returns the number of linearizable reads that wait for the leader or the apply thread. */
    int pendingReads();

    /** Returns the number of queries that wait for the apply thread or are running. */
    int pendingQueries();

    /** Returns the number of frames from peers that wait for the Raft thread. */
    int inboxFrames();

    /** Returns the bytes that wait to become durable in the write-ahead log. */
    long walQueuedBytes();

    /** Returns the payload bytes in the log's cache and in the received frames that wait. */
    long bufferedBytes();

    /** Returns the number of snapshots that the member has written since it started. */
    long snapshotsWritten();

    /** Returns how often taking, reading or closing a snapshot has thrown since the start. */
    long snapshotFailures();

    /** Returns what the state machine threw at the last of the {@link #snapshotFailures}. */
    Optional<Throwable> lastSnapshotFailure();

    /** Returns the size of the newest snapshot on disk, or 0 if there is none. */
    long snapshotBytes();

    /** Returns the number of log entries that are damaged and not repaired yet. */
    int damagedEntries();

    /** Returns the number of log entries that the member has found damaged since it started. */
    long damagedEntriesFound();

    /** Returns the number of damaged entries of which the member has stored an intact copy. */
    long entriesRepaired();

    /** Returns whether the member applies nothing until a peer's snapshot repairs its state. */
    boolean awaitsRepairSnapshot();

    /** Returns whether a peer is preparing or sending the snapshot that the member awaits. */
    boolean isRepairSnapshotPromised();

    /** Returns the bytes of the log that scrubbing has read since the member started. */
    long scrubbedBytes();

    /** Returns the number of complete passes of scrubbing over the log. */
    long scrubPasses();

    /**
     * Adds a listener for latency samples, unless it is already added. The member takes samples
     * only while it has a listener.
     *
     * @throws IllegalStateException if the member already has 16 latency listeners
     */
    void addLatencyListener(LatencyListener listener);

    /** Removes a listener. A call that has already begun may still arrive. */
    void removeLatencyListener(LatencyListener listener);
}
