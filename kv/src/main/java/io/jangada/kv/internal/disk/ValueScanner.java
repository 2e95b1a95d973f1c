package io.jangada.kv.internal.disk;

import io.jangada.kv.KeyValue;
import io.jangada.kv.Value;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.Table;
import io.jangada.kv.internal.mvcc.KeyVersion;
import io.jangada.kv.internal.record.RecordCursor;
import io.jangada.kv.internal.record.Records;
import io.jangada.kv.internal.record.StoredVersion;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * Loads the values for a walk over many versions. While their ids ascend, as they do by revision,
 * it scans the values instead of getting each. A walk in any other order reads nothing ahead. Used
 * by one thread, which must have pinned the versions.
 */
public final class ValueScanner {

    /**
     * A scan starts after this many gets of ascending ids, which bounds the cost of a wrong guess.
     */
    private static final int ASCENDING_GETS_MIN = 8;

    private final EngineVersionReader reader;
    private @Nullable RecordCursor ahead;
    private long lastId;
    private int ascendingGets;

    public ValueScanner(EngineVersionReader reader) {
        this.reader = reader;
    }

    public KeyValue load(StoredVersion version) {
        if (version.isInline()) {
            return reader.load(version);
        }
        RecordCursor.Entry next = pollAhead();
        if (next != null
                && Arrays.equals(next.key(), Records.valueKey(version.id()))
                && next.value().length == version.valueSize()) {
            return KeyVersion.withValue(version, Value.wrap(next.value()));
        }
        ascendingGets = ahead == null && version.id() > lastId ? ascendingGets + 1 : 0;
        lastId = version.id();
        ahead =
                ascendingGets < ASCENDING_GETS_MIN
                        ? null
                        : reader.cursor(Table.VALUES, Records.valueKey(lastId + 1), null)
                                .startWith(1);
        return reader.load(version); // This also reports a value that is missing or corrupt.
    }

    /** A scan also passes over deleted values, whose damage must not fail the walk. */
    private RecordCursor.@Nullable Entry pollAhead() {
        try {
            return ahead == null ? null : ahead.poll();
        } catch (EngineException failure) {
            if (!failure.isCorruption()) {
                throw failure;
            }
            return null;
        }
    }
}
