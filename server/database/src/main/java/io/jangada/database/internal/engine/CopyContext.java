package io.jangada.database.internal.engine;

import io.jangada.kv.engine.EngineDirectory;
import io.jangada.kv.store.Store;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What a database provides for a {@link StoreCopy} of its store.
 *
 * @param forwardCommands names the copy that receives the commands of the database from now on
 * @param stepBytes the work of one step
 */
public record CopyContext(
        Supplier<Store> currentStore,
        Consumer<@Nullable StoreCopy> forwardCommands,
        EngineDirectory directory,
        long cacheBytes,
        LongSupplier usableBytes,
        int stepBytes) {
    public Store store() {
        return currentStore.get();
    }

    public boolean hasRoomFor(long bytes) {
        return usableBytes.getAsLong() >= bytes;
    }
}
