package io.jangada.node.internal.wal;

/**
 * The I/O queues of the write-ahead log ({@code WriteAheadLog}). One thread at a time drives each
 * lane through {@code WriteAheadLog.agent}. The lanes are independent, so a vote waits only for its
 * own fsyncs.
 */
public enum Lane {
    /** Writes and fsyncs appended entries. */
    APPEND,
    /** Writes and fsyncs the term and vote. */
    VOTE,
    /** Preallocates the next segment and deletes compacted ones; a step may take long. */
    PREPARE,
    /** Reads entries that are no longer cached. */
    FETCH
}
