package io.jangada.database.internal.codec;

import io.jangada.kv.Command;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.store.ResultBudget;
import io.jangada.kv.store.Store;

/**
 * A command decoded from a log entry. Applying it also paces the store's garbage collection.
 *
 * @param quotaBytes the storage quota of the member that proposed it
 */
public record DecodedCommand(Command command, long quotaBytes, int encodedBytes) {
    /**
     * Garbage collection steps after each command: a fixed number, plus some for each change that
     * it made. A key that is put and then deleted makes two changes, so three steps per change keep
     * collection ahead of writing.
     */
    private static final int GC_STEPS = 4;

    private static final int GC_STEPS_PER_CHANGE = 3;

    /** The maximum number of steps after one command, however many keys it deleted. */
    public static final int GC_STEPS_MAX = 1024;

    /**
     * Large commands earn extra steps. Otherwise a backlog of small changes could delay the
     * collection of large compacted values until they fill the heap.
     */
    private static final int GC_BYTES_PER_STEP = 128;

    /** Applies the authorized command, then the garbage collection that it has earned. */
    public Result applyTo(Store store, ResultBudget budget) {
        Result result = store.apply(command, quotaBytes, budget);
        if (store.hasGarbage()) {
            store.collectGarbage(gcSteps(countChanges(result)) + encodedBytes / GC_BYTES_PER_STEP);
        }
        return result;
    }

    private static int gcSteps(long changes) {
        return (int) Math.min(GC_STEPS_MAX, GC_STEPS + GC_STEPS_PER_CHANGE * changes);
    }

    private static long countChanges(Result result) {
        return switch (result) {
            case Result.PutResult _ -> 1;
            case Result.DeleteResult delete -> delete.deleted();
            case Result.TxnResult txn -> {
                long changes = 0;
                for (int i = 0; i < txn.results().size(); i++) {
                    changes += countChanges(txn.results().get(i));
                }
                yield changes;
            }
            case Result.RangeResult _, Result.CompactResult _, Result.Done _, Refusal _ -> 0;
        };
    }
}
