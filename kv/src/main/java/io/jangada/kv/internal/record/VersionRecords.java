package io.jangada.kv.internal.record;

import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.engine.EngineReader;
import io.jangada.kv.engine.Table;
import io.jangada.kv.internal.record.Records.Change;
import io.jangada.kv.internal.record.Records.Position;

import org.jspecify.annotations.Nullable;

/**
 * Writes the records of a version, and takes them back if its command was never committed. Owned by
 * the writer.
 */
public final class VersionRecords {

    private static final byte[] PRESENT = {};

    private final WriteBuffer buffer;
    private final ValueRecords values;
    private final RecordOutput out = new RecordOutput(0);

    public VersionRecords(WriteBuffer buffer, ValueRecords values) {
        this.buffer = buffer;
        this.values = values;
    }

    /**
     * Makes {@code pair} the head of its key in place of {@code replaced}, and returns its record.
     */
    public byte[] write(@Nullable StoredVersion replaced, KeyValue pair, long id) {
        byte[] head =
                Records.putVersion(out.clear(), pair, id, replaced != null, pair.value()).copy();
        if (!Records.isInline(pair.value().size())) {
            values.put(pair.key(), id, pair.value().array());
        }
        buffer.put(
                Table.CHANGES,
                Records.changeKey(pair.modRevision(), id),
                Records.putChange(out.clear(), pair, id, head, replaced).copy());
        if (replaced != null) {
            // Before the head, as a reader that sees the new head looks for this record.
            byte[] key =
                    Records.putHistoryKey(out.clear(), pair.key(), pair.modRevision(), id).copy();
            buffer.put(Table.KEYS, key, Records.putVersion(out.clear(), replaced).copy());
        }
        buffer.put(Table.KEYS, Records.headKey(pair.key()), head);
        moveKey(pair.key(), replaced == null ? 0 : replaced.lease(), pair.lease());
        return head;
    }

    /**
     * Writes the {@link Records.Summary} of a revision whose events are in the order of their ids.
     */
    public void writeSummary(byte[] key, long changes, long discardedBytes) {
        buffer.put(
                Table.CHANGES,
                key,
                Records.putSummary(out.clear(), changes, discardedBytes, false).copy());
    }

    /** Moves a key from one lease to another; 0 means no lease. */
    private void moveKey(Key key, long from, long to) {
        if (from != to && from != 0) {
            buffer.delete(Table.KEYS, Records.leasedKey(from, key));
        }
        if (from != to && to != 0) {
            buffer.put(Table.KEYS, Records.leasedKey(to, key), PRESENT);
        }
    }

    /**
     * Undoes every change after {@code commit}, oldest first. A change is deleted in the batch that
     * undoes it, so a crash during the undo leaves the rest for the next one.
     */
    public void undo(
            RecordCursor changes,
            Records.Commit commit,
            EngineReader engine,
            CorruptionLatch corruption) {
        Records records = new Records(corruption);
        for (RecordCursor.Entry record = changes.poll(); record != null; record = changes.poll()) {
            Position position = records.position(record.key());
            if (!position.isSummary()) {
                Change change = records.change(position, record.value());
                StoredVersion replaced = change.replaced();
                // The first uncommitted change of a key puts its head back.
                if (replaced == null || replaced.id() < commit.nextId()) {
                    restoreHead(change, engine, corruption);
                }
                remove(change.version(), engine, records);
            }
            buffer.delete(Table.CHANGES, record.key());
            buffer.writeIfFull();
        }
        buffer.write();
    }

    private void restoreHead(Change first, EngineReader engine, CorruptionLatch corruption) {
        StoredVersion replaced = first.replaced();
        byte[] headKey = Records.headKey(first.version().key());
        // Garbage collection may have passed a tombstone while the uncommitted version hid it.
        if (replaced == null
                || (replaced.isTombstone()
                        && engine.get(Table.CHANGES, Position.of(replaced).key()) == null)) {
            buffer.delete(Table.KEYS, headKey);
            return;
        }
        byte[] head = engine.get(Table.KEYS, Records.historyKey(first.version()));
        if (head == null) {
            throw corruption.missing("a version of revision " + replaced.modRevision());
        }
        buffer.put(Table.KEYS, headKey, head);
    }

    /** Deletes the other records of a version whose key has its committed head again. */
    private void remove(StoredVersion version, EngineReader engine, Records records) {
        values.delete(version);
        if (version.hasPrevious()) {
            buffer.delete(Table.KEYS, Records.historyKey(version));
        }
        byte[] head = engine.get(Table.KEYS, Records.headKey(version.key()));
        long committedLease = head == null ? 0 : records.version(version.key(), head).lease();
        moveKey(version.key(), version.lease(), committedLease);
    }
}
