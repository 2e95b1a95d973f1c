package io.jangada.kv.internal.mvcc;

import io.jangada.kv.KeyVersion;

import org.jspecify.annotations.Nullable;

/** The versions of one key, including tombstones. A reader must have pinned what it asks for. */
public interface KeyVersions {

    /** The newest version or tombstone at or below {@code revision}; null if there is none. */
    @Nullable KeyVersion at(long revision);

    /** The newest version or tombstone. Only the writer may call this. */
    KeyVersion newest();

    /** Whether a compaction at {@code compacted} retains any version. */
    boolean isRetained(long compacted);

    /**
     * The versions up to {@code revision} that a compaction at {@code compacted} retains, oldest
     * first.
     */
    Iterable<? extends KeyVersion> retainedVersions(long compacted, long revision);
}
