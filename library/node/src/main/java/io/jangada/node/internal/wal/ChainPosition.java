package io.jangada.node.internal.wal;

/** A position in the log: a record's ordinal and the chained checksum up to that record. */
public record ChainPosition(long ordinal, int chain) {}
