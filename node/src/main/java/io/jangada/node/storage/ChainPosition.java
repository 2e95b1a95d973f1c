package io.jangada.node.storage;

/** A position in the log: a record's ordinal and the chained checksum up to that record. */
record ChainPosition(long ordinal, int chain) {}
