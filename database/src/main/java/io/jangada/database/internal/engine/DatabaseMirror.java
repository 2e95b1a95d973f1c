package io.jangada.database.internal.engine;

import io.jangada.database.DurableDatabase;
import io.jangada.kv.auth.AuthStore;
import io.jangada.node.Loader;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.function.Function;

/**
 * Lets a {@link DurableDatabase} hold the data of another store. The apply thread calls all
 * methods, except where one says otherwise.
 */
public abstract class DatabaseMirror {
    private static volatile @Nullable Function<DurableDatabase, DatabaseMirror> access;

    protected DatabaseMirror() {}

    /** Only {@code DurableDatabase} calls this, whose public methods cannot return a mirror. */
    public static void install(Function<DurableDatabase, DatabaseMirror> mirrors) {
        access = mirrors;
    }

    public static DatabaseMirror of(DurableDatabase database) {
        return Objects.requireNonNull(access).apply(database);
    }

    /** The records of the current engine; null while the store is on the heap. Any thread. */
    public abstract @Nullable MirrorRecords records();

    /** Moves the store to an engine at once, if it is on the heap. It must be small. */
    public abstract MirrorRecords recordsOnDisk();

    /**
     * Starts to restore a snapshot beside the store, which goes on serving. At its end the restorer
     * replaces the store and the users, and keeps the mirror's state without its pieces.
     */
    public abstract Loader startCopy();

    /** Whether the restorer of {@link #startCopy} is still open. A Raft snapshot aborts it. */
    public abstract boolean isCopying();

    public abstract void abortCopy();

    public abstract void replaceAuth(AuthStore.State state);
}
