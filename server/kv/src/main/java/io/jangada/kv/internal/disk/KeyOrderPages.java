package io.jangada.kv.internal.disk;

import io.jangada.kv.internal.mvcc.SizeAccounting;
import io.jangada.kv.internal.record.StoredVersion;

import org.jspecify.annotations.Nullable;

/**
 * Reads a range in key order: each page continues the scan after the last key of the one before.
 */
record KeyOrderPages(RangeScan scan, VersionReader reader) implements RescannedVersions.Pages {

    @Override
    public VersionList next(@Nullable StoredVersion after, int count) {
        VersionList page = new VersionList(reader);
        long pairBytes = SizeAccounting.OVERHEAD + (after == null ? 0 : after.key().size());
        scan.visit(
                reader,
                after == null ? null : after.key(),
                Math.min(count, Math.ceilDiv(scanBytes(), pairBytes)),
                version -> {
                    page.add(version, false);
                    return page.size() < count && page.heapBytes() < scanBytes();
                });
        return page;
    }

    /** A page ends with the key that reaches this size. */
    @Override
    public long scanBytes() {
        return SizeAccounting.OVERHEAD + reader.memory().readAheadBytes();
    }
}
