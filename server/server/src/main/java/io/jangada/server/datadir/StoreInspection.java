package io.jangada.server.datadir;

import io.jangada.database.EngineInspection;
import io.jangada.kv.Histories;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.storage.Identity;
import io.jangada.rocksdb.RocksDbDirectory;
import io.jangada.server.config.StartupException;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A read-only report on the storage engine of a stopped member.
 *
 * @param contents null if there is no engine, or it is too corrupt to open
 * @param diskBytes the size of the engine's files
 * @param corruption what is wrong, with the file where that is known; null for an intact engine
 */
public record StoreInspection(
        @Nullable EngineInspection contents, long diskBytes, @Nullable String corruption) {
    /** The report on a directory without an engine. */
    public static final StoreInspection NONE = new StoreInspection(null, 0, null);

    /** Each block is read once, so a larger cache would not help. */
    private static final long ENGINE_MEMORY_BYTES = 16 << 20;

    private static final long PROGRESS_INTERVAL_MILLIS = 200;

    /**
     * Opens the engine of {@code dataDir} and verifies all its checksums. The caller must hold the
     * directory's lock.
     *
     * @param onProgress receives a description of the progress several times a second
     * @throws EngineException for a failure other than corruption
     */
    public static StoreInspection of(Path dataDir, Consumer<String> onProgress) {
        EngineInspection contents = null;
        long diskBytes = 0;
        try (var directory = RocksDbDirectory.readOnly(path(dataDir), ENGINE_MEMORY_BYTES)) {
            StorageEngine engine = directory.open();
            if (engine != null) {
                diskBytes = engine.diskBytes();
                contents = EngineInspection.of(engine);
                verify(engine, onProgress);
            }
            return new StoreInspection(contents, diskBytes, null);
        } catch (EngineException failure) {
            if (!failure.isCorruption()) {
                throw failure;
            }
            return new StoreInspection(contents, diskBytes, String.valueOf(failure.getMessage()));
        }
    }

    /** The engine reports no progress of its own, so this reports the time. */
    private static void verify(StorageEngine engine, Consumer<String> onProgress) {
        long startNanos = System.nanoTime();
        long mebibytes = engine.diskBytes() >> 20;
        var verified =
                CompletableFuture.supplyAsync(
                        () -> {
                            engine.verify();
                            return true;
                        },
                        Thread.ofPlatform().daemon().name("jangada-verify")::start);
        try {
            while (!verified.copy()
                    .completeOnTimeout(false, PROGRESS_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)
                    .join()) {
                long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
                onProgress.accept(
                        "checking the store's %d MiB, %d s so far".formatted(mebibytes, seconds));
            }
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof EngineException cause ? cause : failed;
        }
    }

    private static Path path(Path dataDir) {
        return ServerDirectory.storeOf(dataDir);
    }

    /** See {@link RocksDbDirectory#hasDerivableDamage}. */
    public static boolean hasDerivableDamage(Path dataDir) {
        return RocksDbDirectory.hasDerivableDamage(path(dataDir));
    }

    /** The position that a start would find. */
    public Position position() {
        return contents == null ? Position.NONE : contents.position();
    }

    public Histories histories() {
        return contents == null ? Histories.NONE : contents.histories();
    }

    /** Throws what a start would, if the engine belongs to another data directory. */
    public void checkOwner(Path dataDir, Identity identity) throws StartupException {
        if (contents != null) {
            StoreOwner.check(path(dataDir), contents.records().get(StoreOwner.RECORD), identity);
        }
    }

    /**
     * Moves the engine of {@code dataDir} out of the way, and returns where it is now. The caller
     * must hold the directory's lock.
     *
     * @throws EngineException if that fails
     */
    public static String setAside(Path dataDir) {
        try (var directory = RocksDbDirectory.of(path(dataDir), ENGINE_MEMORY_BYTES)) {
            return directory.setAside();
        }
    }
}
