package io.jangada.kv.internal.disk;

import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.record.PackedVersions.Numbers;
import io.jangada.kv.internal.record.StoredVersion;
import io.jangada.kv.internal.record.VersionIndex;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * The versions of a result, in constant memory: it repeats the scan, and holds one page at a time.
 * Reading an index before that page starts the scan again. Any thread may read.
 */
final class RescannedVersions implements VersionIndex {

    /** This object and its last page. */
    private static final long IDLE_BYTES = 512;

    /** Consecutive versions of the result, in the order of the result. */
    interface Pages {
        /**
         * Returns the next versions, at most {@code count}; none only if none is left.
         *
         * @param after the last version of the page before, or null for the first page
         */
        VersionList next(@Nullable StoredVersion after, int count);

        /** About how much heap {@link #next} and its result take. */
        long scanBytes();
    }

    private record Page(int start, VersionList versions) {
        int end() {
            return start + versions.size();
        }
    }

    private final Pages pages;
    private final int size;
    private final VersionReader reader;
    private final RevisionPin pin;
    private volatile @Nullable Page current;

    RescannedVersions(Pages pages, int size, VersionReader reader, RevisionPin pin) {
        this.pages = pages;
        this.size = size;
        this.reader = reader;
        this.pin = pin;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Numbers numbers(int index) {
        Page page = pageOf(index);
        return page.versions.numbers(index - page.start);
    }

    @Override
    public StoredVersion version(int index) {
        Page page = pageOf(index);
        return page.versions.version(index - page.start);
    }

    private Page pageOf(int index) {
        Objects.checkIndex(index, size);
        Page page = current;
        if (page == null || index < page.start) {
            page = read(0, null);
        }
        while (index >= page.end()) {
            page = read(page.end(), page.versions.version(page.versions.size() - 1));
        }
        if (index == size - 1 && page.versions.heapBytes() > IDLE_BYTES) {
            // The lists of a transaction are read in turn, so only one holds a whole page.
            VersionList last = new VersionList(reader);
            last.add(page.versions.version(index - page.start), true);
            page = new Page(index, last);
        }
        current = page;
        return page;
    }

    private Page read(int start, @Nullable StoredVersion after) {
        current = null;
        pin.requireOpen();
        VersionList versions = pages.next(after, size - start);
        pin.requireOpen(); // garbage collection may otherwise have removed keys during the scan
        if (versions.size() == 0) {
            throw reader.missing("a key of revision " + pin.revision());
        }
        return new Page(start, versions);
    }

    @Override
    public long heapBytes() {
        return IDLE_BYTES;
    }

    @Override
    public long scanBytes() {
        return pages.scanBytes();
    }
}
