package io.jangada.kv.internal.record;

import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.engine.EngineReader;
import io.jangada.kv.engine.Table;
import io.jangada.kv.internal.record.Records.Change;
import io.jangada.kv.internal.record.Records.Position;
import io.jangada.kv.internal.record.StoredVersion.Previous;

import org.jspecify.annotations.Nullable;

import java.util.function.UnaryOperator;

/**
 * Writes the records of a version, and takes them back if its command was never committed. Owned by
 * the writer.
 */
public final class VersionRecords {

    private static final byte[] EMPTY = {};

    private final WriteBuffer buffer;
    private final ValueRecords values;
    private final RecordOutput out = new RecordOutput(0);

    /** The key and the record of the last change. */
    private byte[] changeKey = EMPTY;

    private byte[] change = EMPTY;

    public VersionRecords(WriteBuffer buffer, ValueRecords values) {
        this.buffer = buffer;
        this.values = values;
    }

    /**
     * Makes {@code pair} the head of its key in place of {@code replaced}, and returns its record.
     */
    public byte[] write(@Nullable StoredVersion replaced, KeyValue pair, long id) {
        Previous previous = placeOf(replaced);
        if (!Records.isInline(pair.value().size())) {
            values.put(pair.key(), id, pair.value().array());
        }
        changeKey = Records.changeKey(pair.modRevision(), id);
        change = Records.putChange(out.clear(), pair, id, previous, replaced).copy();
        buffer.put(Table.CHANGES, changeKey, change);
        if (replaced != null && previous == Previous.APART) {
            // Before the head, as a reader that sees the new head looks for this record.
            byte[] key =
                    Records.putHistoryKey(out.clear(), pair.key(), pair.modRevision(), id).copy();
            buffer.put(Table.KEYS, key, Records.putVersions(out.clear(), replaced).copy());
        }
        Records.putVersion(out.clear(), pair, id, previous, pair.value());
        if (replaced != null && previous == Previous.NEXT) {
            OlderVersions.put(out, pair, id, replaced);
        }
        byte[] head = out.copy();
        buffer.put(Table.KEYS, Records.headKey(pair.key()), head);
        moveKey(pair.key(), replaced == null ? 0 : replaced.lease(), pair.lease());
        return head;
    }

    private Previous placeOf(@Nullable StoredVersion replaced) {
        if (replaced == null) {
            return Previous.NONE;
        }
        return OlderVersions.canFollow(replaced) ? Previous.NEXT : Previous.APART;
    }

    /**
     * Writes the {@link Records.Summary} of a revision whose events are in the order of their ids.
     */
    public void writeSummary(byte[] key, long changes, long discardedBytes) {
        if (changes == 1) {
            buffer.put(
                    Table.CHANGES,
                    changeKey,
                    Records.putWithSummary(out.clear(), change, discardedBytes).copy());
        } else {
            buffer.put(
                    Table.CHANGES,
                    key,
                    Records.putSummary(out.clear(), changes, discardedBytes, false).copy());
        }
        change = EMPTY; // It may hold a long key.
    }

    /** Moves a key from one lease to another; 0 means no lease. */
    private void moveKey(Key key, long from, long to) {
        if (from != to && from != 0) {
            buffer.delete(Table.KEYS, Records.leasedKey(from, key));
        }
        if (from != to && to != 0) {
            buffer.put(Table.KEYS, Records.leasedKey(to, key), EMPTY);
        }
    }

    /**
     * Undoes every change after {@code commit}, oldest first. A change is deleted in the batch that
     * undoes it, so a crash during the undo leaves the rest for the next one.
     *
     * @param readReplaced reads the version that a change has replaced
     */
    public void undo(
            RecordCursor changes,
            Records.Commit commit,
            EngineReader engine,
            UnaryOperator<StoredVersion> readReplaced,
            CorruptionLatch corruption) {
        Records records = new Records(corruption);
        for (RecordCursor.Entry record = changes.poll(); record != null; record = changes.poll()) {
            Position position = records.position(record.key());
            if (!position.isSummary()) {
                Change undone = records.change(position, record.value());
                StoredVersion replaced = undone.replaced();
                // The first uncommitted change of a key puts its head back.
                if (replaced == null || replaced.id() < commit.nextId()) {
                    restoreHead(undone, engine, readReplaced);
                }
                remove(undone.version(), engine, records);
            }
            buffer.delete(Table.CHANGES, record.key());
            buffer.writeIfFull();
        }
        buffer.write();
    }

    private void restoreHead(
            Change first, EngineReader engine, UnaryOperator<StoredVersion> readReplaced) {
        StoredVersion replaced = first.replaced();
        byte[] headKey = Records.headKey(first.version().key());
        // Garbage collection may have passed a tombstone while the uncommitted version hid it.
        if (replaced == null
                || (replaced.isTombstone()
                        && engine.get(Table.CHANGES, Position.of(replaced).key()) == null)) {
            buffer.delete(Table.KEYS, headKey);
        } else {
            buffer.put(Table.KEYS, headKey, Records.encode(readReplaced.apply(first.version())));
        }
    }

    /** Deletes the other records of a version whose key has its committed head again. */
    private void remove(StoredVersion version, EngineReader engine, Records records) {
        values.delete(version);
        if (version.previous() == Previous.APART) {
            buffer.delete(Table.KEYS, Records.historyKey(version));
        }
        byte[] head = engine.get(Table.KEYS, Records.headKey(version.key()));
        long committedLease = head == null ? 0 : records.version(version.key(), head).lease();
        moveKey(version.key(), version.lease(), committedLease);
    }
}
