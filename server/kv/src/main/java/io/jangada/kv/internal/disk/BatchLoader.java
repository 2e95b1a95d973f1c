package io.jangada.kv.internal.disk;

import io.jangada.kv.KeyValue;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.internal.mvcc.SizeAccounting;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Loads the values for a walk over many versions, one read-ahead at a time. Used by one thread,
 * which must have pinned the versions.
 */
public final class BatchLoader {

    /** A batch whose values are not kept is longer, since each batch pays for its own seeks. */
    private static final int PASSING_VALUE_DIVISOR = 8;

    private final VersionReader reader;
    private final Supplier<@Nullable KeyVersion> versions;
    private final ArrayDeque<KeyValue> loaded = new ArrayDeque<>();

    /** Taken from the walk and not loaded, so that a call after a failure skips none. */
    private final List<KeyVersion> batch = new ArrayList<>();

    /**
     * @param versions returns null after the last, and on every later call
     */
    public BatchLoader(VersionReader reader, Supplier<@Nullable KeyVersion> versions) {
        this.reader = reader;
        this.versions = versions;
    }

    /** Returns null after the last version. */
    public @Nullable KeyValue next() {
        if (loaded.isEmpty()) {
            if (batch.isEmpty()) {
                boolean _ = takeBatch(1);
            }
            loaded.addAll(reader.loadAll(batch, false));
            batch.clear();
        }
        return loaded.poll();
    }

    /**
     * Passes on the remaining versions, each with an array that begins with its value. The visitor
     * must not wait, and must neither keep nor modify the array.
     */
    public void forEach(BiConsumer<KeyVersion, byte[]> visitor) {
        byte[] scratch = new byte[ValueScan.SCRATCH_BYTES];
        while (takeBatch(PASSING_VALUE_DIVISOR)) {
            try (ValueScan values = reader.scanValues(batch, false)) {
                for (int i = 0; i < batch.size(); i++) {
                    visitor.accept(batch.get(i), values.read(i, scratch));
                }
            }
            batch.clear();
        }
    }

    /** Returns false if no version is left. */
    private boolean takeBatch(int valueDivisor) {
        for (long room = reader.memory().readAheadBytes(); room >= 0; ) {
            KeyVersion version = versions.get();
            if (version == null) {
                break;
            }
            batch.add(version);
            room -=
                    SizeAccounting.OVERHEAD
                            + version.key().size()
                            + version.valueSize() / valueDivisor;
        }
        return !batch.isEmpty();
    }
}
