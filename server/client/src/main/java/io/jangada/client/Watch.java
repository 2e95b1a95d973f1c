package io.jangada.client;

import io.jangada.client.Result.Header;

import java.util.List;
import java.util.Optional;

/**
 * A watch request: which keys to watch, and from which revision. Pass it to {@link Client#watch}.
 *
 * @param revision the first revision to deliver; 0 to start with the next change
 * @param previous whether each event includes the previous key and value
 * @param progress whether to deliver the server's progress notifications, as {@link Events} without
 *     events
 */
public record Watch(Range range, long revision, boolean previous, boolean progress) {

    /** Returns a watch that starts with the next change. */
    public static Watch of(Range range) {
        return new Watch(range, 0, false, false);
    }

    /** Returns a copy that starts at the given revision, inclusive. */
    public Watch from(long first) {
        return new Watch(range, first, previous, progress);
    }

    /** Returns a copy whose events include the previous key and value. */
    public Watch withPrevious() {
        return new Watch(range, revision, true, progress);
    }

    /** Returns a copy that also delivers progress notifications. */
    public Watch withProgress() {
        return new Watch(range, revision, previous, true);
    }

    /**
     * A batch of events in revision order. The events of one revision are never split across
     * batches.
     */
    public record Events(Header header, List<Event> events) {
        public Events {
            events = List.copyOf(events);
        }
    }

    /** A change of one key. For a deletion, {@code kv} holds only the key and the revision. */
    public record Event(Kind kind, KeyValue kv, Optional<KeyValue> previous) {}

    /** The type of a change. */
    public enum Kind {
        PUT,
        DELETE
    }
}
