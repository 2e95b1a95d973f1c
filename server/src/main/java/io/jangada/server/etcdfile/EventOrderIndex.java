package io.jangada.server.etcdfile;

import io.jangada.kv.EventOrder;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Derives the order of the events in each revision from versions that arrive in key order. Only a
 * revision whose events are not in key order takes memory, a few numbers for each event.
 */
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
        return new Cursor(events.iterator());
    }

    @Override
    public void close() {
        events.close();
    }

    /** Walks the revisions whose events are not in key order, in ascending order. */
    static final class Cursor {
        private final Iterator<byte[]> sorted;
        private @Nullable ByteBuffer event;

        private Cursor(Iterator<byte[]> sorted) {
            this.sorted = sorted;
            advance();
        }

        private void advance() {
            event = sorted.hasNext() ? ByteBuffer.wrap(sorted.next()) : null;
        }

        /** Returns null after the last order. */
        @Nullable EventOrder next() {
            while (event != null) {
                EventOrder order = readRevision(event.getLong(0));
                if (order != null) {
                    return order;
                }
            }
            return null;
        }

        private @Nullable EventOrder readRevision(long revision) {
            // Counting the events that are in place keeps a large range deletion out of memory.
            long inPlace = 0;
            LongStream.Builder others = null;
            for (; event != null && event.getLong(0) == revision; advance()) {
                long position = event.getLong(POSITION_OFFSET);
                if (others == null && position == inPlace) {
                    inPlace++;
                } else {
                    others = (others == null ? LongStream.builder() : others).add(position);
                }
            }
            if (others == null) {
                return null;
            }
            long[] positions =
                    LongStream.concat(LongStream.range(0, inPlace), others.build()).toArray();
            // At the compact revision, the positions of discarded versions are missing.
            long[] ascending = positions.clone();
            Arrays.sort(ascending);
            if (Arrays.equals(positions, ascending)) {
                return null;
            }
            Integer[] ranks = new Integer[positions.length];
            for (int rank = 0; rank < ranks.length; rank++) {
                ranks[Arrays.binarySearch(ascending, positions[rank])] = rank;
            }
            return new EventOrder(revision, List.of(ranks));
        }
    }
}
