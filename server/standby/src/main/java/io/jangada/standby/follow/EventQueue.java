package io.jangada.standby.follow;

import io.jangada.database.internal.codec.FieldEncoder;
import io.jangada.kv.KeyValue;
import io.jangada.raft.Bytes;
import io.jangada.standby.source.Spool;
import io.jangada.standby.state.EventStream;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Queue;

/** A queue of events whose oldest and newest chunk are on the heap, and the rest in a spool. */
final class EventQueue {
    /** What an event costs besides its key and value, on the heap and in a command. */
    private static final int EVENT_BYTES = 64;

    private final Spool spool;
    private final int chunkBytes;
    private final Queue<KeyValue> oldest = new ArrayDeque<>();
    private final Queue<KeyValue> newest = new ArrayDeque<>();
    private long newestBytes;

    EventQueue(Spool spool, int chunkBytes) {
        this.spool = spool;
        this.chunkBytes = chunkBytes;
    }

    static long bytesOf(KeyValue event) {
        return (long) EVENT_BYTES + event.key().size() + event.value().size();
    }

    /** Returns whether another event may be added. */
    boolean makeRoom() {
        if (newestBytes >= chunkBytes && spool.hasRoom()) {
            FieldEncoder chunk = new FieldEncoder();
            newest.forEach(event -> EventStream.write(event, chunk));
            spool.add(chunk.bytes());
            clearNewest();
        }
        return newestBytes < chunkBytes;
    }

    void add(KeyValue event) {
        newest.add(event);
        newestBytes += bytesOf(event);
    }

    /** Returns the oldest event if its revision is at most {@code revisionMax}. */
    @Nullable KeyValue peekUpTo(long revisionMax) {
        if (oldest.isEmpty()) {
            Bytes chunk = spool.poll();
            if (chunk != null) {
                EventStream.readAll(chunk, oldest::add);
            } else {
                oldest.addAll(newest);
                clearNewest();
            }
        }
        KeyValue event = oldest.peek();
        return event != null && event.modRevision() <= revisionMax ? event : null;
    }

    /** Removes the event that {@link #peekUpTo} would return. */
    @Nullable KeyValue pollUpTo(long revisionMax) {
        return peekUpTo(revisionMax) == null ? null : oldest.remove();
    }

    private void clearNewest() {
        newest.clear();
        newestBytes = 0;
    }
}
