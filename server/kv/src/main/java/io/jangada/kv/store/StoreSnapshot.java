package io.jangada.kv.store;

import io.jangada.kv.EventOrder;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Lease;
import io.jangada.kv.RequestValidator;
import io.jangada.kv.Value;
import io.jangada.kv.internal.disk.BatchLoader;
import io.jangada.kv.internal.disk.ChangeCursor;
import io.jangada.kv.internal.disk.KeyVersions;
import io.jangada.kv.internal.disk.VersionReader;
import io.jangada.kv.internal.disk.VersionsBeforeCompaction;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.record.StoredVersion;
import io.jangada.kv.internal.view.EventCursor;
import io.jangada.kv.internal.view.KeyOrderMerge;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A snapshot of a store between two commands: its revisions, its leases and every uncompacted
 * version. {@link StoreBuilder} restores a store from it. Equal stores have equal snapshots,
 * however far their garbage collection has got.
 *
 * <p>The snapshot keeps its versions from being freed until it is closed. One thread at a time may
 * iterate over it; that need not be the writer.
 */
public final class StoreSnapshot implements VersionSource {

    /**
     * What the iterators of one snapshot share.
     *
     * @param pin is on the compact revision, so no version in the snapshot is removed until it is
     *     closed
     * @param hasGarbage whether the storage may still hold versions that the compaction discards
     */
    record State(
            RevisionPin pin,
            long keyOrderUntil,
            StoreSnapshotHeader header,
            List<Lease> leases,
            boolean hasGarbage) {}

    private final State state;
    private final VersionReader reader;
    private final boolean readsValues;
    private final Iterator<? extends KeyVersions> keys;

    private final Supplier<@Nullable KeyValue> byKey;
    private final Supplier<@Nullable KeyValue> byRevision;

    /** The remaining versions of the current key. */
    private Iterator<? extends KeyVersion> versions = Collections.emptyIterator();

    /** Created by the first call of {@link #readEventOrder}. */
    private @Nullable ChangeCursor changes;

    /** Both are created by the first call of {@link #nextByRevision}. */
    private @Nullable VersionsBeforeCompaction older;

    private @Nullable EventCursor events;

    StoreSnapshot(State state, VersionReader reader, boolean readsValues) {
        this.state = state;
        this.reader = reader;
        this.readsValues = readsValues;
        this.byKey = withValues(this::nextVersion);
        this.byRevision = withValues(this::nextVersionByRevision);
        this.keys = reader.in(KeyRange.from(Key.EMPTY)).iterator();
    }

    /**
     * Returns a new iterator over the same snapshot, from its start. Closing either closes both.
     */
    public StoreSnapshot reopen() {
        return new StoreSnapshot(state, reader, readsValues);
    }

    /**
     * Like {@link #reopen}, for measuring an encoding of the snapshot without reading the values
     * from disk. Each value has its right size, but its contents are unspecified.
     */
    public StoreSnapshot reopenForMeasuring() {
        return new StoreSnapshot(state, reader, false);
    }

    /** The {@link Store#revision} when the snapshot was taken. */
    public long revision() {
        return state.header.revision();
    }

    /** The {@link Store#compactRevision} when the snapshot was taken. */
    public long compactRevision() {
        return state.pin.revision();
    }

    /** The revisions and counts when the snapshot was taken. */
    public StoreSnapshotHeader header() {
        return state.header;
    }

    /** The leases in the snapshot, ordered by id. */
    public List<Lease> leases() {
        return state.leases;
    }

    @Override
    public @Nullable KeyValue next() {
        return byKey.get();
    }

    /**
     * Visits what {@link #next} would return, each version with an array that begins with its
     * value. The visitor must not wait, and must neither keep nor modify the array.
     */
    public void forEach(BiConsumer<KeyVersion, byte[]> visitor) {
        new BatchLoader(reader, reopen()::nextVersion).forEach(visitor);
    }

    private @Nullable KeyVersion nextVersion() {
        while (!versions.hasNext()) {
            versions =
                    Collections.emptyIterator(); // It holds copies of its key, which may be long.
            if (!keys.hasNext()) {
                return null;
            }
            versions = keys.next().retainedVersions(state.pin.revision(), revision()).iterator();
        }
        return versions.next();
    }

    /** Like {@link #reopen}, on other records of the same versions. */
    public StoreSnapshot reopen(Function<RevisionPin, VersionReader> readers) {
        return new StoreSnapshot(state, readers.apply(state.pin), readsValues);
    }

    private Supplier<@Nullable KeyValue> withValues(Supplier<@Nullable KeyVersion> walk) {
        if (readsValues) {
            return new BatchLoader(reader, walk)::next;
        }
        return () -> {
            KeyVersion version = walk.get();
            return version == null
                    ? null
                    : KeyVersion.withValue(version, Value.wrap(new byte[version.valueSize()]));
        };
    }

    /**
     * Returns what {@link #next} does, but ordered by revision; null after the last. From the
     * compact revision on, the versions of a revision come in the order of their watch events, and
     * before it in key order. This walk is independent of the others.
     */
    public @Nullable KeyValue nextByRevision() {
        return byRevision.get();
    }

    /** Like {@link #nextByRevision}, without reading the values. A reader uses only one of both. */
    public @Nullable KeyVersion nextVersionByRevision() {
        if (older == null || events == null) {
            older = new VersionsBeforeCompaction(reader, state.pin.revision(), state.hasGarbage);
            events = new EventCursor(reader, state.pin.revision(), () -> state.keyOrderUntil);
        }
        KeyVersion version = older.next();
        while (version == null) {
            KeyVersion event = events.peekVersion();
            if (event == null || event.modRevision() > revision()) {
                return null;
            }
            events.advance();
            version = isRetained(event) ? event : null;
        }
        return version;
    }

    /**
     * False only if a transaction that bypassed {@link RequestValidator} wrote the key again in the
     * compact revision.
     */
    private boolean isRetained(KeyVersion event) {
        if (event.modRevision() != compactRevision()) {
            return true;
        }
        KeyVersions history = reader.get(event.key());
        KeyVersion last = history == null ? null : history.at(event.modRevision());
        return last instanceof StoredVersion stored && stored.id() == ((StoredVersion) event).id();
    }

    @Override
    public @Nullable EventOrder nextEventOrder() {
        List<EventOrder> found = new ArrayList<>(1);
        while (found.isEmpty() && readEventOrder(found::add) > 0) {}
        return found.isEmpty() ? null : found.getFirst();
    }

    /**
     * Does the work of {@link #nextEventOrder} for one revision, and returns the number of its
     * changes; 0 after the last.
     *
     * @param reordered receives their order, unless that is key order
     */
    public long readEventOrder(Consumer<EventOrder> reordered) {
        if (changes == null) {
            changes = reader.changes(compactRevision());
        }
        KeyVersion first = changes.peek();
        if (first == null || first.modRevision() > revision()) {
            return 0;
        }
        KeyOrderMerge sorted = new KeyOrderMerge(changes);
        boolean isKeyOrder = first.modRevision() <= state.keyOrderUntil;
        EventOrder order = isKeyOrder ? null : sorted.writeOrder(this::isRetained);
        if (order != null) {
            reordered.accept(order);
        }
        return sorted.size();
    }

    /** Releases the snapshot, whether or not it was read to its end. Idempotent. */
    @Override
    public void close() {
        state.pin.close();
    }
}
