package io.jangada.database;

import io.jangada.database.internal.engine.CopyContext;
import io.jangada.database.internal.engine.DatabaseEngine;
import io.jangada.database.internal.engine.DatabaseMirror;
import io.jangada.database.internal.engine.EngineRestorer;
import io.jangada.database.internal.engine.MirrorRecords;
import io.jangada.kv.auth.AuthStore;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/** The {@link DatabaseMirror} of a {@link DurableDatabase}. */
final class EngineMirror extends DatabaseMirror {
    private final DurableDatabase owner;
    private final CopyContext context;
    private @Nullable EngineRestorer copy;

    EngineMirror(DurableDatabase owner, CopyContext context) {
        this.owner = owner;
        this.context = context;
    }

    @Override
    public @Nullable MirrorRecords records() {
        DatabaseEngine engine = owner.engine();
        return engine == null ? null : engine.mirror();
    }

    @Override
    public MirrorRecords recordsOnDisk() {
        if (!owner.isDurable()) {
            try (StoreImage snapshot = owner.snapshot()) {
                Loader restorer = owner.restorer(DurableDatabase.ENGINE_CLUSTER_VERSION);
                for (Bytes piece = snapshot.next(); piece != null; piece = snapshot.next()) {
                    restorer.take(piece);
                }
                restorer.end();
            }
        }
        return Objects.requireNonNull(records());
    }

    @Override
    public Loader startCopy() {
        abortCopy();
        copy =
                new EngineRestorer(
                        context.directory(),
                        context.cacheBytes(),
                        (engine, auth) -> {
                            copy = null;
                            owner.switchToMirroredCopy(engine, auth);
                        });
        return copy;
    }

    @Override
    public boolean isCopying() {
        return copy != null;
    }

    @Override
    public void abortCopy() {
        if (copy != null) {
            copy.close();
            copy = null;
        }
    }

    @Override
    public void replaceAuth(AuthStore.State state) {
        context.database().replace(owner.store(), new AuthStore(state), true);
    }
}
