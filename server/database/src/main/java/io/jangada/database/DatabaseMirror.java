package io.jangada.database;

import io.jangada.database.internal.engine.DatabaseEngine;
import io.jangada.database.internal.engine.EngineRestorer;
import io.jangada.database.internal.engine.MirrorRecords;
import io.jangada.kv.auth.AuthStore;
import io.jangada.node.Loader;

import org.jspecify.annotations.Nullable;

/**
 * Lets a {@link DurableDatabase} hold the data of another store. The apply thread calls all
 * methods, except where one says otherwise.
 */
public final class DatabaseMirror {
    private final DurableDatabase owner;
    private @Nullable EngineRestorer copy;

    DatabaseMirror(DurableDatabase owner) {
        this.owner = owner;
    }

    /** The records of the current engine; null if the database has none yet. Any thread. */
    public @Nullable MirrorRecords records() {
        DatabaseEngine engine = owner.engine();
        return engine == null ? null : engine.mirror();
    }

    /** The records of the current engine, which is created if there is none. */
    public MirrorRecords requireRecords() {
        return owner.requireEngine().mirror();
    }

    /**
     * Starts to restore a snapshot beside the store, which goes on serving. At its end the restorer
     * replaces the store and the users, and keeps the mirror's state without its pieces.
     */
    public Loader startCopy() {
        abortCopy();
        copy =
                owner.newRestorer((engine, auth) -> {
                    copy = null;
                    owner.switchToMirroredCopy(engine, auth);
                });
        return copy;
    }

    /** Whether the restorer of {@link #startCopy} is still open. A Raft snapshot aborts it. */
    public boolean isCopying() {
        return copy != null;
    }

    public void abortCopy() {
        if (copy != null) {
            copy.close();
            copy = null;
        }
    }

    public void replaceAuth(AuthStore.State state) {
        owner.replace(owner.store(), new AuthStore(state));
    }
}
