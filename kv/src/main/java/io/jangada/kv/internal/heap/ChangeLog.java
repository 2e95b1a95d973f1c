package io.jangada.kv.internal.heap;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.KeyValue;
import io.jangada.kv.internal.mvcc.ChangeCursor;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The uncompacted versions in the order in which they were written. Watches read it, and garbage
 * collection follows it. It is a list of chunks, so growing never copies and compaction frees
 * memory.
 *
 * <p>The writer appends at the tail, visits each change once when the compaction floor reaches it,
 * and removes changes at the head. Any thread that pins a revision may read the changes from that
 * revision on; none of them is removed meanwhile.
 */
final class ChangeLog {

    private static final int CHUNK_SIZE = 1024;

    /** A fixed-size run of changes. The slots of removed changes are null. */
    private static final class Chunk {
        final long firstRevision;
        final @Nullable KeyValue[] changes = new @Nullable KeyValue[CHUNK_SIZE];

        /** Written after the change, so a reader that sees the count also sees the change. */
        volatile int count;

        volatile @Nullable Chunk next;

        Chunk(long firstRevision) {
            this.firstRevision = firstRevision;
        }
    }

    /** A position between two changes, used by one thread. */
    static final class Cursor implements ChangeCursor {
        private Chunk chunk;
        private int slot;

        private Cursor(Chunk chunk) {
            this.chunk = chunk;
        }

        @Override
        public @Nullable KeyValue peek() {
            while (true) {
                if (slot == CHUNK_SIZE) {
                    Chunk next = chunk.next;
                    if (next == null) {
                        return null;
                    }
                    chunk = next;
                    slot = 0;
                }
                if (slot == chunk.count) {
                    return null;
                }
                KeyValue change = chunk.changes[slot];
                if (change != null) {
                    return change;
                }
                slot++;
            }
        }

        @Override
        public void advance() {
            slot++;
        }

        @Override
        public Cursor fork() {
            Cursor fork = new Cursor(chunk);
            fork.slot = slot;
            return fork;
        }
    }

    /**
     * The chunks by the revision of their first change; the oldest, if several start with the same.
     */
    private final ConcurrentSkipListMap<Long, Chunk> chunks = new ConcurrentSkipListMap<>();

    private Chunk newest = new Chunk(0);
    private final Cursor oldest = new Cursor(newest);
    private final Cursor unvisited = new Cursor(newest);

    ChangeLog() {
        chunks.put(newest.firstRevision, newest);
    }

    void add(KeyValue change) {
        int count = newest.count;
        if (count == CHUNK_SIZE) {
            Chunk next = new Chunk(change.modRevision());
            chunks.putIfAbsent(next.firstRevision, next);
            newest.next = next;
            newest = next;
            count = 0;
        }
        newest.changes[count] = change;
        newest.count = count + 1;
    }

    /** The oldest change that garbage collection has not visited; null if there is none. */
    @Nullable KeyValue oldestUnvisited() {
        return unvisited.peek();
    }

    /** Marks the oldest unvisited change as visited. */
    void markVisited() {
        KeyValue unused = unvisited.peek(); // only peek() moves on to the next chunk
        unvisited.advance();
    }

    /** Whether {@link #oldest} and {@link #unvisited} last returned the same change. */
    boolean isOldestUnvisited() {
        return unvisited.chunk == oldest.chunk && unvisited.slot == oldest.slot;
    }

    /** The oldest change of all; null if there is none. */
    @Nullable KeyValue oldest() {
        Chunk before = oldest.chunk;
        KeyValue change = oldest.peek();
        if (oldest.chunk != before) {
            unindex(before);
        }
        return change;
    }

    /** Removes the chunk {@code passed} from the index, as no cursor will start in it any more. */
    private void unindex(Chunk passed) {
        Chunk next = requireNonNull(passed.next);
        if (next.firstRevision == passed.firstRevision) {
            chunks.put(next.firstRevision, next);
        } else {
            chunks.remove(passed.firstRevision);
        }
    }

    /** Removes the change that {@link #oldest} returned. */
    void removeOldest() {
        oldest.chunk.changes[oldest.slot] = null;
        oldest.advance();
    }

    /**
     * A cursor before the first change at or after {@code revision}, which the caller must have
     * pinned.
     */
    Cursor cursorFrom(long revision) {
        var before = chunks.lowerEntry(revision);
        Cursor cursor = new Cursor((before == null ? chunks.firstEntry() : before).getValue());
        KeyValue change = cursor.peek();
        while (change != null && change.modRevision() < revision) {
            cursor.advance();
            change = cursor.peek();
        }
        return cursor;
    }
}
