package io.jangada.kv.internal.disk;

import io.jangada.kv.KeyVersion;
import io.jangada.kv.engine.Table;
import io.jangada.kv.internal.record.RecordCursor;
import io.jangada.kv.internal.record.Records;
import io.jangada.kv.internal.record.Records.Position;
import io.jangada.kv.internal.record.StoredVersion;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * The versions of one key in an engine, up to {@code newest}. A record has one or more of them,
 * newest first. Each record but the head is stored under the revision that replaced its first
 * version. The version at revision R is thus in the first record that was replaced after R, and no
 * scan passes over records that garbage collection has deleted. A reader must have pinned what it
 * asks for.
 */
public record KeyVersions(VersionReader reader, StoredVersion newest) {

    /** The newest version or tombstone at or below {@code revision}; null if there is none. */
    public @Nullable KeyVersion at(long revision) {
        return newest.modRevision() <= revision ? newest : before(Position.startOf(revision + 1));
    }

    /** The newest version or tombstone that was written before {@code end}; null if none was. */
    @Nullable StoredVersion before(Position end) {
        Records records = reader.records();
        StoredVersion version = records.descend(newest, end);
        if (version.hasPrevious()
                && version.modRevision() == end.revision()
                && !version.isBefore(end)) {
            // Unless this revision wrote the key twice, a get finds the record without an iterator.
            StoredVersion replaced = reader.readApart(version);
            version = replaced == null ? version : records.descend(replaced, end);
        }
        if (version.hasPrevious() && !version.isBefore(end)) {
            byte[] record = poll(replacedFrom(end, version).startWith(1)).value();
            version = records.descend(records.version(newest.key(), record), end);
        }
        return version.isBefore(end) ? version : null;
    }

    /** The records that were replaced from {@code start} on, the last one by {@code successor}. */
    private RecordCursor replacedFrom(Position start, StoredVersion successor) {
        return reader.cursor(
                Table.KEYS,
                Records.historyKey(newest.key(), start.revision(), start.slot()),
                Records.historyKey(newest.key(), successor.modRevision(), successor.id() + 1));
    }

    private RecordCursor.Entry poll(RecordCursor older) {
        RecordCursor.Entry record = older.poll();
        if (record == null) {
            throw missingBefore(newest);
        }
        return record;
    }

    private RuntimeException missingBefore(StoredVersion version) {
        return reader.missing("a version before revision " + version.modRevision());
    }

    /** Whether a compaction at {@code compacted} retains any version. */
    public boolean isRetained(long compacted) {
        return isRetained(newest, compacted);
    }

    private static boolean isRetained(StoredVersion version, long compacted) {
        return !version.isTombstone() || version.modRevision() >= compacted;
    }

    /**
     * The versions up to {@code revision} that a compaction at {@code compacted} retains, oldest
     * first.
     */
    public Iterable<StoredVersion> retainedVersions(long compacted, long revision) {
        if (newest.modRevision() <= compacted || !newest.hasPrevious()) {
            boolean retained = isRetained(compacted) && newest.modRevision() <= revision;
            return retained ? List.of(newest) : List.of();
        }
        return () -> new Retained(compacted, revision);
    }

    /** Follows the chain of records, in which each key names the id of the next version. */
    private final class Retained implements Iterator<StoredVersion> {
        private final Position firstUncompacted;
        private final long revision;

        /** The oldest version that the head has for this walk. */
        private final StoredVersion lastOfHead;

        /** The unread versions of the current record, oldest first. */
        private final ArrayDeque<StoredVersion> ready = new ArrayDeque<>();

        /** The records before the head; null once the head is the current one. */
        private @Nullable RecordCursor apart;

        /** The id of the version that follows the current record. */
        private long successorId;

        Retained(long compacted, long revision) {
            this.firstUncompacted = Position.startOf(compacted + 1);
            this.revision = revision;
            lastOfHead = reader.records().descend(newest, firstUncompacted);
            if (isFirst(lastOfHead)) {
                unpack(newest);
            } else {
                apart = replacedFrom(firstUncompacted, lastOfHead);
                unpack(poll(apart));
            }
            if (!isFirst(ready.element())) {
                throw missingBefore(ready.element());
            }
            if (!isRetained(ready.element(), compacted)) {
                advance();
            }
        }

        private boolean isFirst(StoredVersion version) {
            return version.isBefore(firstUncompacted) || !version.hasPrevious();
        }

        private void unpack(RecordCursor.Entry record) {
            successorId = Records.successorId(record.key());
            unpack(reader.records().version(newest.key(), record.value()));
        }

        private void unpack(StoredVersion first) {
            StoredVersion version = first;
            while (version != null) {
                ready.addFirst(version);
                version = isFirst(version) ? null : reader.records().older(version);
            }
        }

        private void advance() {
            ready.remove();
            if (!ready.isEmpty() || apart == null) {
                return;
            }
            long expectedId = successorId;
            if (expectedId == lastOfHead.id()) {
                apart = null;
                unpack(newest);
            } else {
                unpack(poll(apart));
            }
            if (ready.element().id() != expectedId) {
                throw missingBefore(ready.element());
            }
        }

        @Override
        public boolean hasNext() {
            return !ready.isEmpty() && ready.element().modRevision() <= revision;
        }

        @Override
        public StoredVersion next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            StoredVersion current = ready.element();
            advance();
            return current;
        }
    }
}
