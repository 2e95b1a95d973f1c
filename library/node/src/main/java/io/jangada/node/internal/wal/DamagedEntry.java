package io.jangada.node.internal.wal;

/**
 * A log entry whose index and term are known, and whose payload cannot be read.
 *
 * @param wasDurable false if the entry was in the last batch, whose fsync may not have completed
 * @param mayBeConfiguration whether the entry may hold a configuration that this member lacks
 * @param where the file and the offset, for messages
 */
public record DamagedEntry(
        long index, long term, boolean wasDurable, boolean mayBeConfiguration, String where) {}
