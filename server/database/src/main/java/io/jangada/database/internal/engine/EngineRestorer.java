package io.jangada.database.internal.engine;

import io.jangada.database.internal.snapshot.StoreRestorer;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.engine.CheckpointImport;
import io.jangada.kv.engine.EngineDirectory;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.function.BiConsumer;

/**
 * Restores a snapshot of either kind into a new engine, which it leaves inactive. If it fails or is
 * closed before the end, it deletes what it has written.
 */
public final class EngineRestorer implements Loader, AutoCloseable {

    private final EngineDirectory directory;
    private final long cacheBytes;
    private final BiConsumer<DatabaseEngine, AuthStore> callback;

    /** The first bytes, which tell the kind of the snapshot. */
    private final ByteBuffer start = ByteBuffer.allocate(CheckpointImage.MARKER.size());

    private @Nullable Loader target;
    private @Nullable CheckpointImport imported;
    private @Nullable StorageEngine staged;

    public EngineRestorer(
            EngineDirectory directory,
            long cacheBytes,
            BiConsumer<DatabaseEngine, AuthStore> callback) {
        this.directory = directory;
        this.cacheBytes = cacheBytes;
        this.callback = callback;
    }

    @Override
    public void take(Bytes piece) {
        try {
            int used = Math.min(piece.size(), start.remaining());
            piece.slice(0, used).writeTo(start);
            if (start.hasRemaining()) {
                return;
            }
            if (target == null) {
                Bytes first = Bytes.copyOf(start.array());
                target = first.equals(CheckpointImage.MARKER) ? startImport() : startLogical(first);
            }
            target.take(piece.slice(used, piece.size()));
        } catch (RuntimeException failure) {
            close();
            throw failure;
        }
    }

    private Loader startImport() {
        CheckpointImport started = directory.startImport();
        imported = started;
        return new Loader() {
            @Override
            public void take(Bytes piece) {
                started.write(piece.buffer());
            }

            @Override
            public void end() {
                StorageEngine engine = started.finish();
                staged = engine;
                DatabaseEngine opened = DatabaseEngine.open(engine, cacheBytes);
                opened.readOwnerRecords()
                        .keySet()
                        .forEach(name -> opened.writeOwnerRecord(name, null));
                complete(opened, new AuthStore(opened.readAuth()));
            }
        };
    }

    private Loader startLogical(Bytes first) {
        StorageEngine engine = directory.create();
        staged = engine;
        Loader logical =
                new StoreRestorer(
                        engine,
                        cacheBytes,
                        (store, auth, ignored) ->
                                complete(new DatabaseEngine(engine, store), auth));
        logical.take(first);
        return logical;
    }

    private void complete(DatabaseEngine engine, AuthStore auth) {
        staged = null;
        callback.accept(engine, auth);
    }

    @Override
    public void end() {
        try {
            if (target == null) {
                throw new IllegalArgumentException("malformed snapshot: unexpected end of input");
            }
            target.end();
        } finally {
            close();
        }
    }

    @Override
    public void close() {
        if (imported != null) {
            imported.close();
        }
        if (staged != null) {
            staged.close();
        }
    }
}
