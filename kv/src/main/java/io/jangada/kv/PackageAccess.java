package io.jangada.kv;

import io.jangada.kv.internal.command.RevisionImporter;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.mvcc.StoreHistory;
import io.jangada.kv.internal.mvcc.VersionReader;
import io.jangada.kv.internal.record.ApiAccess;
import io.jangada.kv.internal.record.ExternalValue;
import io.jangada.kv.internal.record.PairSizes;
import io.jangada.kv.internal.record.VersionIndex;

import java.util.function.Function;

/** The package-private members that the storage on disk uses. */
final class PackageAccess extends ApiAccess {
    @Override
    public byte[] bytes(Key key) {
        return key.array();
    }

    @Override
    public byte[] bytes(Value value) {
        return value.array();
    }

    @Override
    public Key key(byte[] bytes) {
        return Key.wrap(bytes);
    }

    @Override
    public Value value(byte[] bytes) {
        return Value.wrap(bytes);
    }

    @Override
    public Value value(ExternalValue content) {
        return Value.wrap(content);
    }

    @Override
    public StoredPairs pairs(
            VersionIndex versions, PairSizes sizes, VersionReader reader, RevisionPin pin) {
        return new StoredPairs(versions, sizes, reader, pin);
    }

    @Override
    public StoreHistory history(Store store) {
        return store.history();
    }

    @Override
    public RevisionImporter importer(Store store) {
        return store.importer();
    }

    @Override
    public Image reopen(Image snapshot, Function<RevisionPin, VersionReader> readers) {
        return snapshot.reopen(readers);
    }
}
