package io.jangada.kv;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;

/**
 * A snapshot of a store between two commands: its revisions, its leases and every uncompacted
 * version. {@link Assembly} restores a store from it. Equal stores have equal snapshots, however
 * far their garbage collection has got.
 *
 * <p>The snapshot keeps its versions in memory until it is closed. One thread at a time may iterate
 * over it; that need not be the writer.
 */
public final class Image implements AutoCloseable {

    private final Pin pin;
    private final KeyIndex keyIndex;
    private final Supplier<EventCursor> eventCursors;
    private final long revision;
    private final boolean full;
    private final LeaseTable.Snapshot leases;
    private final Iterator<KeyHistory> histories;

    /** The remaining versions of the current key. */
    private Iterator<@Nullable KeyValue> versions = Collections.emptyIterator();

    /** Created by the first call of {@link #nextRevision}. */
    private @Nullable EventCursor events;

    /**
     * The pin is on the compact revision, so no version in the snapshot is removed until it is
     * closed.
     */
    Image(
            Pin compacted,
            KeyIndex histories,
            Supplier<EventCursor> eventCursors,
            long revision,
            boolean full,
            LeaseTable.Snapshot leases) {
        this.pin = compacted;
        this.revision = revision;
        this.full = full;
        this.leases = leases;
        this.keyIndex = histories;
        this.eventCursors = eventCursors;
        this.histories = histories.in(Span.from(Key.EMPTY)).iterator();
    }

    /**
     * Returns a new iterator over the same snapshot, from its start. Closing either closes both.
     */
    public Image reopen() {
        return new Image(pin, keyIndex, eventCursors, revision, full, leases);
    }

    /**
     * @deprecated Use {@link #reopen}.
     */
    @Deprecated
    public Image again() {
        return reopen();
    }

    /** The {@link Store#revision} when the snapshot was taken. */
    public long revision() {
        return revision;
    }

    /** The {@link Store#compactRevision} when the snapshot was taken. */
    public long compactRevision() {
        return pin.revision();
    }

    /** Whether the store {@link Store#isFull was full} when the snapshot was taken. */
    public boolean isFull() {
        return full;
    }

    /** The leases in the snapshot, ordered by id. */
    public List<Lease> leases() {
        return leases.all();
    }

    /** The id of the current {@link LeaseKeeper}; 0 before the first. */
    public long leaseKeeper() {
        return leases.keeper();
    }

    /** How many leases had been granted in total. */
    public long leaseGrants() {
        return leases.grants();
    }

    /**
     * Returns the next version or tombstone, ordered by key and then by revision; null after the
     * last.
     */
    public @Nullable KeyValue next() {
        while (!versions.hasNext()) {
            if (!histories.hasNext()) {
                return null;
            }
            versions = histories.next().retainedVersions(pin.revision(), revision).iterator();
        }
        return versions.next();
    }

    /**
     * Returns the versions and tombstones of the next revision, in the order of their watch events;
     * an empty list after the last. This walk starts at the compact revision and is independent of
     * {@link #next}, which also returns the older versions that are still readable.
     */
    public List<KeyValue> nextRevision() {
        if (events == null) {
            events = eventCursors.get();
        }
        KeyValue event = events.peek();
        if (event == null || event.modRevision() > revision) {
            return List.of();
        }
        long current = event.modRevision();
        List<KeyValue> written = new ArrayList<>();
        for (; event != null && event.modRevision() == current; event = events.peek()) {
            if (current != compactRevision() || isLastOfItsKey(event)) {
                written.add(event);
            }
            events.advance();
        }
        return written;
    }

    /** False only if a transaction that bypassed {@link Rules} wrote the key again. */
    @SuppressWarnings("ReferenceEquality")
    private boolean isLastOfItsKey(KeyValue event) {
        KeyHistory history = keyIndex.get(event.key());
        return history != null && history.at(event.modRevision()) == event;
    }

    /**
     * Advances {@link #nextRevision} to the next revision whose events are not in key order, and
     * returns their order; null after the last.
     */
    public @Nullable EventOrder nextEventOrder() {
        for (List<KeyValue> next = nextRevision(); !next.isEmpty(); next = nextRevision()) {
            EventOrder order = EventOrder.of(next);
            if (order != null) {
                return order;
            }
        }
        return null;
    }

    /** Releases the snapshot, whether or not it was read to its end. Idempotent. */
    @Override
    public void close() {
        pin.close();
    }
}
