package io.jangada.kv.engine;

/** The separate key spaces of an engine. An engine may tune each for its access pattern. */
public enum Table {
    /** Small records that are written in any order, and often looked up when absent. */
    KEYS,
    /** Small records that are mostly appended in key order, and scanned. */
    CHANGES,
    /** Large records that are mostly appended in key order, and seldom looked up when absent. */
    VALUES,
    /**
     * A few records that are overwritten often. Keys that start with a zero byte belong to the
     * store, and all others to the store's owner.
     */
    METADATA,
    /** Large records that are written in any order, and scanned. Format 1 lacks this table. */
    ORDERED_VALUES
}
