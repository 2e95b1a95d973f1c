package io.jangada.backup.etcdfile;

import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;

import io.jangada.kv.EventOrder;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/** Derives the order of the events in each revision from versions that arrive in key order. */
final class EventOrderIndex implements AutoCloseable {
    private static final int POSITION_OFFSET = 2 * Long.BYTES;

    /** Holds the revision, the number of the version in key order, and the position. */
    private final ExternalSorter events;

    private long added;

    EventOrderIndex(Path temporaryDirectory, long memoryBytes) {
        this.events = new ExternalSorter(Arrays::compareUnsigned, temporaryDirectory, memoryBytes);
    }

    /** Adds the next version in key order. Add all versions of a revision, or none. */
    void add(IndexedVersion version) {
        events.add(
                ByteBuffer.allocate(POSITION_OFFSET + Long.BYTES)
                        .putLong(version.revision())
                        .putLong(added++)
                        .putLong(version.position())
                        .array());
    }

    Cursor cursor() {
        return new Cursor(
                Iterators.peekingIterator(
                        Iterators.transform(events.iterator(), ByteBuffer::wrap)));
    }

    @Override
    public void close() {
        events.close();
    }

    /** Walks the revisions whose events are not in key order, in ascending order. */
    record Cursor(PeekingIterator<ByteBuffer> events) {

        /** Returns null after the last order. */
        @Nullable EventOrder next() {
            while (events.hasNext()) {
                long revision = events.peek().getLong(0);
                // At the compact revision, the positions of discarded versions are missing.
                EventOrder.Builder positions = new EventOrder.Builder();
                while (events.hasNext() && events.peek().getLong(0) == revision) {
                    positions.add(events.next().getLong(POSITION_OFFSET));
                }
                EventOrder order = positions.build(revision);
                if (order != null) {
                    return order;
                }
            }
            return null;
        }
    }
}
