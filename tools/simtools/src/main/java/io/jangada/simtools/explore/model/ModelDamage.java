package io.jangada.simtools.explore.model;

import io.jangada.node.internal.wal.DamagedEntry;

import java.util.List;

/** What recovery knows about a last entry that it cannot read. */
public enum ModelDamage {
    /** It may be a torn write, which the server has never acknowledged. */
    AMBIGUOUS,
    /** It was durable and is a command, so its index and term suffice for a vote. */
    COMMAND,
    /** It was durable, but may hide a configuration. */
    UNKNOWN_KIND;

    /** In the order of the arguments of {@link MoveKind#CORRUPT}. */
    public static final List<ModelDamage> ALL = List.of(values());

    DamagedEntry lastEntryOf(long[] log) {
        long term = PackedEntry.termAt(log, log.length);
        return new DamagedEntry(
                log.length, term, this != AMBIGUOUS, this == UNKNOWN_KIND, "in the model");
    }
}
