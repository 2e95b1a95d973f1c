package io.jangada.kv.internal.record;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.Image;
import io.jangada.kv.Key;
import io.jangada.kv.Store;
import io.jangada.kv.StoredPairs;
import io.jangada.kv.Value;
import io.jangada.kv.internal.command.RevisionImporter;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.mvcc.StoreHistory;
import io.jangada.kv.internal.mvcc.VersionReader;

import org.jspecify.annotations.Nullable;

import java.util.function.Function;

/** Converts between records and the API's types without copying their bytes. */
public abstract class ApiAccess {
    private static @Nullable ApiAccess installed;

    /** A constant, so that the JIT inlines the calls. */
    private static final class Holder {
        static final ApiAccess INSTANCE = load();

        private static ApiAccess load() {
            requireNonNull(Key.EMPTY); // initializes Key, which installs the instance
            return requireNonNull(installed);
        }
    }

    protected ApiAccess() {}

    public static void install(ApiAccess access) {
        installed = access;
    }

    public static ApiAccess get() {
        return Holder.INSTANCE;
    }

    /** The bytes themselves, which the caller must not modify. */
    public abstract byte[] bytes(Key key);

    public abstract byte[] bytes(Value value);

    /** Takes ownership of {@code bytes}, which nothing may modify afterwards. */
    public abstract Key key(byte[] bytes);

    public abstract Value value(byte[] bytes);

    public abstract Value value(ExternalValue content);

    /** Takes over {@code pin}. */
    public abstract StoredPairs pairs(
            VersionIndex versions, PairSizes sizes, VersionReader reader, RevisionPin pin);

    public abstract StoreHistory history(Store store);

    public abstract RevisionImporter importer(Store store);

    /** Like {@link Image#reopen()}, on other records of the same versions. */
    public abstract Image reopen(Image snapshot, Function<RevisionPin, VersionReader> readers);
}
