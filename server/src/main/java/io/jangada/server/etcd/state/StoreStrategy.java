package io.jangada.server.etcd.state;

import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.streaming.MessageLayout;
import io.jangada.kv.Result;
import io.jangada.kv.ResultBudget;
import io.jangada.kv.Store;

import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Everything about serving requests that depends on where the store keeps its data. Thread-safe.
 */
public interface StoreStrategy {
    /** The budget of a read that has the memory to sort this many keys. */
    ResultBudget readBudget(long sortedKeysMax);

    /** The size at which a read exceeds its budget, if the member's memory limits it. */
    OptionalLong readBytesMax();

    /** The budget of a write whose result may take this much heap. */
    ResultBudget writeBudget(long freeBytes);

    /** The heap that the loaded pairs of one operation take besides the store's own. */
    long pairBytes(Result result, int pairs);

    /** The memory to reserve for keeping {@code result}. */
    long heldBytes(Result result, MemoryAccount account);

    /** The part of the working memory of a streamed response that the store has already. */
    long sharedBytes(MessageLayout layout);

    /** Whether a waiting response frees memory by dropping values and reading them again. */
    boolean reloadsValues();

    /** Whether keys must be read off the event loops. */
    boolean readsMayBlock();

    /** What each lease is charged to the memory for state. */
    long leaseBytes();

    /** The largest quota that the store has room for. */
    long quotaBytesMax();

    /** The policy for a backup that starts now; {@code stores} supplies the current store. */
    BackupPolicy backupPolicy(Supplier<Store> stores, Path dataDir, Path storeDir);
}
