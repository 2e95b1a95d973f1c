package io.jangada.database.internal.engine;

import io.jangada.kv.Assembly;
import io.jangada.kv.Store;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.StorageEngine;

import org.jspecify.annotations.Nullable;

/**
 * The empty engine in which a new member's store begins. It is created before the cluster's version
 * is known, and stays inactive until then, so a crash leaves nothing of it. Owned by the apply
 * thread.
 */
public final class FirstEngine {

    /** Room for the engine's files and its first flush. On a full disk both would wait. */
    private static final long NEEDED_BYTES = 2 << 20;

    private final CopyContext context;
    private boolean expected;
    private @Nullable DatabaseEngine created;

    public FirstEngine(CopyContext context) {
        this.context = context;
    }

    /** Call this only while the store is in its initial state. */
    public void expect() {
        expected = true;
    }

    /** Creates the engine if it is expected and does not exist yet. */
    public void prepare() {
        if (expected && created == null) {
            created = context.hasRoomFor(NEEDED_BYTES) ? tryCreate() : null;
            expected = created != null;
        }
    }

    private @Nullable DatabaseEngine tryCreate() {
        StorageEngine engine = null;
        try {
            engine = context.directory().create();
            Store initial = context.store();
            Assembly empty =
                    Assembly.onEngine(
                            engine,
                            context.cacheBytes(),
                            initial.revision(),
                            initial.compactRevision(),
                            false);
            return new DatabaseEngine(engine, empty.end());
        } catch (EngineException failure) {
            // At cluster version 1 the member needs no engine. At version 2 the conversion tries
            // again, and reports the failure.
            if (engine != null) {
                engine.close();
            }
            return null;
        }
    }

    /** Hands the engine over, or returns null if the store has to be converted instead. */
    public @Nullable DatabaseEngine take() {
        if (created != null && !context.hasRoomFor(NEEDED_BYTES)) {
            discard();
        }
        prepare();
        DatabaseEngine taken = created;
        created = null;
        expected = false;
        return taken;
    }

    /** Deletes the engine for good, because the store is about to leave its initial state. */
    public void discard() {
        expected = false;
        if (created != null) {
            created.engine().close();
            created = null;
        }
    }
}
