package io.jangada.kv.internal.disk;

import io.jangada.kv.ExternalValue;
import io.jangada.kv.Value;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.record.StoredVersion;

/**
 * The content of a {@link Value} that stays on disk until it is used.
 *
 * @param pin keeps the value, until the receiver of the result releases it
 */
public record StoredValue(StoredVersion version, VersionReader reader, RevisionPin pin)
        implements ExternalValue {
    @Override
    public int size() {
        return version.valueSize();
    }

    @Override
    public byte[] read() {
        pin.requireOpen();
        return reader.load(version).value().array();
    }
}
