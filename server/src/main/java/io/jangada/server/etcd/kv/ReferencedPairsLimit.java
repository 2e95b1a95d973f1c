package io.jangada.server.etcd.kv;

import io.jangada.kv.Result;
import io.jangada.kv.ResultBudget;
import io.jangada.server.etcd.rpc.CallContext;
import io.jangada.server.etcd.state.ResultSizeLimits;
import io.jangada.server.memory.MemoryBudget;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds how much of a store in memory the streamed responses in flight refer to. They keep those
 * pairs on the heap even after a compaction. Sizes are those of {@link ResultBudget#bytesOf}.
 * Thread-safe.
 */
final class ReferencedPairsLimit {
    private final long bytesMax;
    private final AtomicLong reservedBytes = new AtomicLong();

    ReferencedPairsLimit(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    static ReferencedPairsLimit ofBudget() {
        return new ReferencedPairsLimit(
                ResultSizeLimits.referencedBytesMax(MemoryBudget.current()));
    }

    /** Counts {@code result} until {@code call} ends. Returns false if there is no room. */
    boolean tryReserve(CallContext call, Result result) {
        // A client that reads the largest response slowly still leaves room for smaller ones.
        long bytes = Math.min(ResultBudget.bytesOf(result), bytesMax / 8 * 7);
        if (reservedBytes.addAndGet(bytes) > bytesMax) {
            reservedBytes.addAndGet(-bytes);
            return false;
        }
        call.whenEnded(() -> reservedBytes.addAndGet(-bytes));
        return true;
    }
}
