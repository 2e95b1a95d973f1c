package io.jangada.kv.internal.disk;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.EventOrder;
import io.jangada.kv.Histories;
import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.engine.EngineReader;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.Table;
import io.jangada.kv.internal.lease.SortedLeases;
import io.jangada.kv.internal.mvcc.SizeAccounting;
import io.jangada.kv.internal.mvcc.StoreState;
import io.jangada.kv.internal.record.CorruptionLatch;
import io.jangada.kv.internal.record.EncodedVersion;
import io.jangada.kv.internal.record.RecordCursor;
import io.jangada.kv.internal.record.RecordInput;
import io.jangada.kv.internal.record.RecordOutput;
import io.jangada.kv.internal.record.Records;
import io.jangada.kv.internal.record.Records.Change;
import io.jangada.kv.internal.record.Records.Position;
import io.jangada.kv.internal.record.StoredVersion;
import io.jangada.kv.internal.record.ValueRecords;
import io.jangada.kv.internal.record.VersionRecords;
import io.jangada.kv.internal.record.WriteBuffer;
import io.jangada.kv.store.StoreSnapshotHeader;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Restores a store into an engine. Versions arrive in key order and get ascending ids, so values
 * are only appended, and the engine sorts the changes by revision. One pass over the uncompacted
 * changes then writes the summaries of the revisions. The commit record comes last.
 */
public final class EngineStoreBuilder {

    private final StorageEngine engine;
    private final EngineMemory memory;
    private final CorruptionLatch corruption = new CorruptionLatch();
    private final Records records = new Records(corruption);
    private final WriteBuffer buffer;
    private final EngineReader buffered;
    private final ValueRecords values;
    private final VersionRecords versionRecords;
    private final SizeAccounting sizes = new SizeAccounting(SizeAccounting.Totals.ZERO);
    private @Nullable StoreSnapshotHeader header;
    private long firstLoggedRevision;
    private @Nullable Key lastKey;
    private byte[] lastHead = {};
    private long nextId = 1;

    // The progress of the last pass: first through the event orders, then through the changes.
    private @Nullable RecordCursor orders;
    private @Nullable RecordCursor changes;
    private long nextSummary;

    public EngineStoreBuilder(StorageEngine engine, long cacheBytes) {
        if (!VersionStorage.isEmpty(engine)) {
            throw new IllegalArgumentException("the engine holds a store already");
        }
        this.engine = engine;
        this.memory = new EngineMemory(cacheBytes);
        this.buffer = new WriteBuffer(engine, memory.writeBufferBytes());
        this.buffered = buffer.over(engine);
        this.values = new ValueRecords(buffer);
        this.versionRecords = new VersionRecords(buffer, values);
    }

    /** Call this before any method but {@link #add(EventOrder)}. */
    public void start(StoreSnapshotHeader of) {
        header = of;
        firstLoggedRevision = Math.max(StoreState.FIRST_WRITE_REVISION, of.compactRevision());
        nextSummary = of.histories().ceiling(firstLoggedRevision);
    }

    public void add(KeyValue version) {
        EncodedVersion replaced =
                lastKey != null && lastKey.equals(version.key())
                        ? new EncodedVersion(corruption).read(lastKey, lastHead)
                        : null;
        lastKey = version.key();
        lastHead = versionRecords.write(replaced, version, nextId++, VersionRecords.NO_SUMMARY);
        if (version.modRevision() < firstLoggedRevision) {
            sizes.add(null, version);
        }
        buffer.writeIfFull();
    }

    /** Parks the order in the engine, as the versions of its revision may not have arrived. */
    public void add(EventOrder order) {
        RecordOutput out = new RecordOutput(Long.BYTES + 2 * order.runs().size());
        out.putLong(order.revision());
        order.runs().forEach(run -> out.putVarint(run.firstRank()).putVarint(run.length()));
        buffer.put(Table.METADATA, Records.eventOrderKey(order.revision()), out.toArray());
        buffer.writeIfFull();
    }

    private RecordCursor cursor(Table table, byte[] from, byte @Nullable [] to) {
        return new RecordCursor(buffered, table, from, to, memory.readAheadBytes());
    }

    /**
     * Indexes and counts about {@code changesMax} changes, and returns whether more remain. {@code
     * revisions} receives the revision of each.
     */
    public boolean index(LongConsumer revisions, long changesMax) {
        long revision = requireNonNull(header).revision();
        Histories histories = header.histories();
        long done = 0;
        if (orders == null) {
            orders = cursor(Table.METADATA, Records.EVENT_ORDERS_START, Records.EVENT_ORDERS_END);
        }
        while (changes == null && done < changesMax) {
            RecordCursor.Entry record = orders.poll();
            if (record == null) {
                changes = cursor(Table.CHANGES, Position.startOf(firstLoggedRevision).key(), null);
            } else {
                EventOrder order = decodeOrder(record.value());
                rearrange(order);
                buffer.delete(Table.METADATA, record.key());
                done += order.size();
            }
        }
        // The compact revision and a jump have no change; the caller rejects any other such
        // revision.
        while (changes != null && nextSummary <= revision && done < changesMax) {
            RecordCursor.Entry first = changes.peek();
            if (first != null) {
                revisions.accept(records.position(first.key()).revision());
            } else if (nextSummary != firstLoggedRevision
                    && histories.firstChangeFrom(nextSummary) == nextSummary) {
                return false;
            }
            done += summarize(nextSummary, changes);
            nextSummary = histories.ceiling(nextSummary + 1);
        }
        return changes == null || nextSummary <= revision;
    }

    private EventOrder decodeOrder(byte[] record) {
        RecordInput in = corruption.input(record, "an event order");
        long orderRevision = in.getLong();
        List<EventOrder.Run> runs = new ArrayList<>();
        while (in.hasRemaining()) {
            runs.add(new EventOrder.Run(in.getSize(), in.getSize()));
        }
        return new EventOrder(orderRevision, runs);
    }

    /**
     * Copies the changes of a revision into the order of their events. The originals stay, because
     * a version is looked up by its id.
     */
    private void rearrange(EventOrder order) {
        Position firstCopy = new Position(order.revision(), Records.FIRST_COPY_SLOT);
        RecordCursor byKey =
                cursor(Table.CHANGES, Position.startOf(order.revision()).key(), firstCopy.key());
        long events = 0;
        long lastPosition = -1;
        boolean swapped = false;
        for (EventOrder.PlacedRun run : EventOrder.inKeyOrder(order.runs())) {
            for (long position = run.position();
                    position < run.position() + run.length();
                    position++) {
                RecordCursor.Entry record = byKey.poll();
                if (record == null) {
                    break;
                }
                Change change = records.change(records.position(record.key()), record.value());
                StoredVersion replaced = change.replaced();
                swapped |=
                        replaced != null
                                && replaced.modRevision() == order.revision()
                                && position < lastPosition;
                Position copy = new Position(order.revision(), firstCopy.slot() + position);
                buffer.put(Table.CHANGES, copy.key(), record.value());
                buffer.writeIfFull();
                lastPosition = position;
                events++;
            }
        }
        while (byKey.poll() != null) {
            events++;
        }
        if (events != order.size()) {
            throw EventOrder.invalid(
                    order.revision(), "has " + order.size() + " events, expected " + events);
        }
        if (swapped) {
            throw EventOrder.invalid(order.revision(), "swaps two versions of one key");
        }
    }

    /** Counts the changes of one revision, which are next in {@code changes}. */
    private long summarize(long current, RecordCursor changes) {
        long count = 0;
        boolean reordered = false;
        for (RecordCursor.Entry record = changes.peek(); record != null; record = changes.peek()) {
            Position position = records.position(record.key());
            if (position.revision() != current) {
                break;
            }
            changes.poll();
            reordered |= position.isCopy();
            if (!position.isCopy()) {
                Change change = records.change(position, record.value());
                sizes.add(change.replaced(), change.version());
                count++;
            }
        }
        buffer.put(
                Table.CHANGES,
                Position.startOf(current).key(),
                Records.encode(new Records.Summary(count, sizes.endRevision(), reordered)));
        buffer.writeIfFull();
        return count;
    }

    public VersionStorage open(SortedLeases leases) {
        Histories histories = requireNonNull(header).histories();
        var state =
                new StoreState(
                        header.revision(),
                        header.compactRevision(),
                        0,
                        header.full(),
                        sizes.totals(),
                        header.leaseKeeper(),
                        header.leaseGrants(),
                        leases.size());
        for (Lease lease : leases) {
            buffer.put(Table.METADATA, Records.leaseKey(lease.id()), Records.encode(lease));
            buffer.writeIfFull();
        }
        if (histories.current() != null) {
            buffer.put(Table.METADATA, Records.HISTORIES_KEY, histories.encode());
        }
        VersionStorage.initialize(buffer, new Records.Commit(state, nextId, true));
        buffer.write();
        return new VersionStorage(engine, memory.cacheBytes(), true);
    }
}
