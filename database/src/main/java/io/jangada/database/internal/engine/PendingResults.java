package io.jangada.database.internal.engine;

import io.jangada.raft.Bytes;

import java.util.ArrayDeque;

/**
 * The newest session results while the store is still on the heap, which go into the engine at the
 * end of the conversion. Owned by the apply thread.
 */
public final class PendingResults {

    /** The most that a member's sessions cache of responses, so older ones are of little use. */
    public static final long BYTES_MAX = 16 << 20;

    private static final int ENTRY_BYTES = 64;

    private record Saved(long index, Bytes result) {
        long bytes() {
            return (long) ENTRY_BYTES + result.size();
        }
    }

    private final ArrayDeque<Saved> results = new ArrayDeque<>();
    private long bytes;

    public void add(long index, Bytes result) {
        results.add(new Saved(index, result));
        bytes += results.getLast().bytes();
        while (bytes > BYTES_MAX) {
            bytes -= results.remove().bytes();
        }
    }

    public void moveTo(DatabaseEngine engine) {
        results.forEach(saved -> engine.saveResult(saved.index(), saved.result()));
        results.clear();
        bytes = 0;
    }
}
