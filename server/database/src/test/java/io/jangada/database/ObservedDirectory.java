package io.jangada.database;

import io.jangada.kv.engine.CheckpointImport;
import io.jangada.kv.engine.EngineDirectory;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.Table;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A directory in memory that counts what is left open, and can crash just before an activation. */
final class ObservedDirectory implements EngineDirectory {
    final MemoryEngineDirectory memory = new MemoryEngineDirectory();
    final List<StorageEngine> engines = new ArrayList<>();
    boolean failActivation;
    private int openImports;

    /** The number of engines and imports that are not closed. */
    int openCount() {
        return openImports + (int) engines.stream().filter(ObservedDirectory::isOpen).count();
    }

    private static boolean isOpen(StorageEngine engine) {
        try {
            byte[] _ = engine.get(Table.METADATA, new byte[1]);
            return true;
        } catch (EngineException _) {
            return false;
        }
    }

    private StorageEngine add(StorageEngine engine) {
        engines.add(engine);
        return engine;
    }

    @Override
    public @Nullable StorageEngine open() {
        StorageEngine active = memory.open();
        return active == null ? null : add(active);
    }

    @Override
    public StorageEngine create() {
        return add(memory.create());
    }

    @Override
    public CheckpointImport startImport() {
        CheckpointImport started = memory.startImport();
        openImports++;
        return new CheckpointImport() {
            private boolean closed;

            @Override
            public void write(ByteBuffer chunk) {
                started.write(chunk);
            }

            @Override
            public StorageEngine finish() {
                return add(started.finish());
            }

            @Override
            public void close() {
                openImports -= closed ? 0 : 1;
                closed = true;
            }
        };
    }

    @Override
    public void activate(StorageEngine engine) {
        if (failActivation) {
            failActivation = false;
            throw EngineException.failure("crashed before the activation", null);
        }
        memory.activate(engine);
    }

    @Override
    public String setAside() {
        return memory.setAside();
    }

    @Override
    public void close() {
        memory.close();
    }
}
