package io.jangada.server.etcd.watch;

import io.grpc.Status;
import io.jangada.server.memory.HeapPool;
import io.jangada.server.memory.HeapPool.Use;
import io.jangada.server.memory.MemoryBudget;

/**
 * The shares of the memory budget for watch, lock and election calls.
 *
 * @param calls the heap of open calls and their watchers
 * @param queued the heap of encoded responses that wait for their clients
 * @param transfers the heap for sending large responses and JSON
 * @param sendBuffers the direct memory of gRPC batches that wait for their sockets
 * @param transferBytesMax the most that sending one response may take of the heap
 * @param advice tells the operator how to get more memory
 */
public record WatchMemory(
        WatchMemoryLimit calls,
        WatchMemoryLimit queued,
        WatchMemoryLimit transfers,
        WatchMemoryLimit sendBuffers,
        long transferBytesMax,
        String advice) {

    /** The heap of one watcher without its keys, if it has its own range and is catching up. */
    static final int WATCHER_BYTES = 512;

    static WatchMemory of(MemoryBudget budget) {
        return of(budget.heapBytes(), budget.directBytes(), budget.advice());
    }

    static WatchMemory of(long heapBytes, long directBytes, String advice) {
        return new WatchMemory(
                new WatchMemoryLimit(new HeapPool(heapBytes).bytesMax(Use.WATCHES)),
                new WatchMemoryLimit(heapBytes / 12),
                new WatchMemoryLimit(heapBytes / 16),
                new WatchMemoryLimit(directBytes / 8),
                heapBytes / 4,
                advice);
    }

    /** Makes {@link #calls} share {@code pool} with the member's other uses of the heap. */
    public void drawOn(HeapPool pool) {
        pool.track(Use.WATCHES, calls::reservedBytes);
        calls.limitTo(() -> pool.freeBytes(Use.WATCHES));
    }

    /** Reserves a part of {@link #transfers}. Any size fits while at most half is in use. */
    boolean tryReserveTransfer(long bytes) {
        long bytesMax = transfers.bytesMax();
        return transfers.tryReserve(bytes, Math.max(bytesMax, bytesMax / 2 + bytes));
    }

    long reservedBytes() {
        return calls.reservedBytes()
                + queued.reservedBytes()
                + transfers.reservedBytes()
                + sendBuffers.reservedBytes();
    }

    /** The error of a call or a watcher for which {@link #calls} has no room. */
    public Status tooManyCalls() {
        return Status.RESOURCE_EXHAUSTED.withDescription(
                "etcdserver: watch, lock and election calls take %d bytes of this member's memory, and its leases and other calls leave no more; use another member, or %s"
                        .formatted(calls.reservedBytes(), advice));
    }
}
