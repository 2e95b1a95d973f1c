package io.jangada.kv.internal.disk;

import io.jangada.kv.engine.Table;
import io.jangada.kv.internal.mvcc.KeyVersion;
import io.jangada.kv.internal.mvcc.KeyVersions;
import io.jangada.kv.internal.record.RecordCursor;
import io.jangada.kv.internal.record.Records;
import io.jangada.kv.internal.record.Records.Position;
import io.jangada.kv.internal.record.StoredVersion;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * The versions of one key in an engine, up to {@code newest}. Each older one is stored under the
 * revision that replaced it, so the version at revision R is the first one that was replaced after
 * R, and no scan passes over versions that garbage collection has deleted.
 */
record StoredHistory(EngineVersionReader reader, StoredVersion newest) implements KeyVersions {

    @Override
    public @Nullable KeyVersion at(long revision) {
        return newest.modRevision() <= revision ? newest : before(Position.startOf(revision + 1));
    }

    /** The newest version or tombstone that was written before {@code end}; null if none was. */
    @Nullable StoredVersion before(Position end) {
        if (isBefore(newest, end)) {
            return newest;
        }
        if (!newest.hasPrevious()) {
            return null;
        }
        if (newest.modRevision() == end.revision()) {
            // Unless this revision wrote the key twice, a get finds the version without an
            // iterator.
            StoredVersion replaced = reader.readReplaced(newest);
            if (replaced != null && isBefore(replaced, end)) {
                return replaced;
            }
        }
        StoredVersion first = next(replacedFrom(end).startWith(1));
        return isBefore(first, end) ? first : null;
    }

    private static boolean isBefore(StoredVersion version, Position end) {
        return Position.of(version).compareTo(end) < 0;
    }

    private RecordCursor replacedFrom(Position start) {
        return reader.cursor(
                Table.KEYS,
                Records.historyKey(newest.key(), start.revision(), start.slot()),
                Records.historyKey(newest.key(), newest.modRevision(), newest.id() + 1));
    }

    private StoredVersion next(RecordCursor older) {
        return reader.records().version(newest.key(), poll(older).value());
    }

    private RecordCursor.Entry poll(RecordCursor older) {
        RecordCursor.Entry record = older.poll();
        if (record == null) {
            throw reader.missing("a version before revision " + newest.modRevision());
        }
        return record;
    }

    @Override
    public boolean isRetained(long compacted) {
        return isRetained(newest, compacted);
    }

    private static boolean isRetained(StoredVersion version, long compacted) {
        return !version.isTombstone() || version.modRevision() >= compacted;
    }

    @Override
    public Iterable<StoredVersion> retainedVersions(long compacted, long revision) {
        if (newest.modRevision() <= compacted || !newest.hasPrevious()) {
            boolean retained = isRetained(compacted) && newest.modRevision() <= revision;
            return retained ? List.of(newest) : List.of();
        }
        return () -> new Retained(compacted, revision);
    }

    /** Follows the chain of versions, in which each record names the id of the next. */
    private final class Retained implements Iterator<StoredVersion> {
        private final RecordCursor older;
        private final long revision;
        private @Nullable StoredVersion next;

        /** The id of the version after {@link #next}. */
        private long successorId;

        Retained(long compacted, long revision) {
            this.older = replacedFrom(Position.startOf(compacted + 1));
            this.revision = revision;
            StoredVersion first = readOlder();
            if (first.modRevision() > compacted && first.hasPrevious()) {
                throw reader.missing("a version before revision " + first.modRevision());
            }
            next = isRetained(first, compacted) ? first : after(first);
        }

        private StoredVersion readOlder() {
            RecordCursor.Entry record = poll(older);
            successorId = Records.successorId(record.key());
            return reader.records().version(newest.key(), record.value());
        }

        private @Nullable StoredVersion after(StoredVersion version) {
            if (version.id() == newest.id()) {
                return null;
            }
            long expectedId = successorId;
            StoredVersion successor = expectedId == newest.id() ? newest : readOlder();
            if (successor.id() != expectedId) {
                throw reader.missing("a version before revision " + successor.modRevision());
            }
            return successor;
        }

        @Override
        public boolean hasNext() {
            return next != null && next.modRevision() <= revision;
        }

        @Override
        public StoredVersion next() {
            StoredVersion current = next;
            if (current == null || !hasNext()) {
                throw new NoSuchElementException();
            }
            next = after(current);
            return current;
        }
    }
}
