package io.jangada.kv;

import org.jspecify.annotations.Nullable;

/** The versions of one key, including tombstones. A reader must have pinned what it asks for. */
interface KeyVersions {

    /** The newest version or tombstone at or below {@code revision}; null if there is none. */
    @Nullable Version at(long revision);

    /** The newest version or tombstone. Only the writer may call this. */
    Version newest();

    /** Whether a compaction at {@code compacted} retains any version. */
    boolean isRetained(long compacted);

    /**
     * The versions up to {@code revision} that a compaction at {@code compacted} retains, oldest
     * first.
     */
    Iterable<? extends Version> retainedVersions(long compacted, long revision);
}
