package io.jangada.kv.internal.record;

import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.engine.EngineReader;
import io.jangada.kv.engine.Table;
import io.jangada.kv.internal.record.Records.Change;
import io.jangada.kv.internal.record.Records.Position;
import io.jangada.kv.internal.record.StoredVersion.Previous;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.function.UnaryOperator;

/**
 * Writes the records of a version, and takes them back if its command was never committed. Owned by
 * the writer.
 */
public final class VersionRecords {
    /** In place of the discarded bytes, for a change that gets no summary. */
    public static final long NO_SUMMARY = -1;

    private static final byte[] EMPTY = {};

    private final WriteBuffer buffer;
    private final ValueRecords values;
    private final RecordOutput out = new RecordOutput(0);

    // The last change that was written with a summary, and its size without that.
    private byte[] firstChangeKey = EMPTY;
    private byte[] firstChange = EMPTY;
    private int firstChangeBytes;

    public VersionRecords(WriteBuffer buffer, ValueRecords values) {
        this.buffer = buffer;
        this.values = values;
    }

    /**
     * Makes {@code pair} the head of its key in place of {@code replaced}, and returns its record.
     *
     * @param discardedBytes for the first change of a revision: what its {@link Records.Summary}
     *     has if no other change follows, as is usual
     */
    public byte[] write(
            @Nullable EncodedVersion replaced, KeyValue pair, long id, long discardedBytes) {
        Previous previous = Previous.NONE;
        if (replaced != null) {
            previous = OlderVersions.canFollow(replaced) ? Previous.NEXT : Previous.APART;
        }
        if (!Records.isInline(pair.value().size())) {
            values.put(pair.key(), id, pair.value().array());
        }
        Records.putChange(out, pair, id, previous, replaced);
        writeChange(Records.changeKey(pair.modRevision(), id), discardedBytes);
        if (replaced != null && previous == Previous.APART) {
            // Before the head, as a reader that sees the new head looks for this record.
            byte[] key = Records.putHistoryKey(out, pair.key(), pair.modRevision(), id).take();
            buffer.put(Table.KEYS, key, replaced.toArray());
        }
        Records.putVersion(out, pair, id, previous, pair.value());
        if (replaced != null && previous == Previous.NEXT) {
            OlderVersions.put(out, pair, id, replaced);
        }
        byte[] head = out.take();
        buffer.put(Table.KEYS, Records.headKey(pair.key()), head);
        long leaseBefore = replaced == null ? 0 : replaced.lease();
        if (leaseBefore != pair.lease()) {
            moveKey(pair.key(), leaseBefore, pair.lease());
        }
        return head;
    }

    private void writeChange(byte[] key, long discardedBytes) {
        if (discardedBytes == NO_SUMMARY) {
            buffer.put(Table.CHANGES, key, out.take());
            return;
        }
        firstChangeKey = key;
        firstChangeBytes = out.size();
        firstChange = Records.putSummary(out, 1, discardedBytes, false).take();
        buffer.put(Table.CHANGES, key, firstChange);
    }

    /**
     * Ends a revision whose events are in the order of their ids. Unless it has exactly one change,
     * its summary gets a record of its own.
     */
    public void endRevision(long revision, long changes, long discardedBytes) {
        if (changes > 1) {
            buffer.put(Table.CHANGES, firstChangeKey, Arrays.copyOf(firstChange, firstChangeBytes));
        }
        if (changes != 1) {
            byte[] summary = Records.putSummary(out, changes, discardedBytes, false).take();
            buffer.put(Table.CHANGES, Position.startOf(revision).key(), summary);
        }
        firstChange = EMPTY; // It may hold a long key.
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
