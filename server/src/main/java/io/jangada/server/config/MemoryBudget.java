package io.jangada.server.config;

/**
 * The memory of one member, and its division between the heap, direct buffers, the storage engine
 * and the JVM itself. Immutable.
 */
public final class MemoryBudget {
    /** The flag that sets the budget. */
    public static final String FLAG = "memory-budget-bytes";

    private static final long MIB = 1 << 20;
    private static final long DEFAULT_BYTES = 512 * MIB;

    /** Classes, compiled code, the compiler's arenas and thread stacks. */
    private static final long RUNTIME_BYTES = 128 * MIB;

    private static final MemoryBudget CURRENT =
            new MemoryBudget(DEFAULT_BYTES, Runtime.getRuntime().maxMemory());

    private final long totalBytes;
    private final long heapBytes;

    private MemoryBudget(long totalBytes, long heapBytes) {
        this.totalBytes = totalBytes;
        this.heapBytes = heapBytes;
    }

    /** Returns the budget of this process. Do not keep it in a static field: the start sets it. */
    public static MemoryBudget current() {
        return CURRENT;
    }

    /** The resident memory that the whole process stays within. */
    public long totalBytes() {
        return totalBytes;
    }

    /** The heap from which limits are derived. */
    public long heapBytes() {
        return heapBytes;
    }

    /** The direct memory for all network and file buffers together. */
    public long directBytes() {
        return sixteenths(3);
    }

    /** The native memory for the engine's block cache and write buffers. */
    public long engineBytes() {
        return sixteenths(4);
    }

    /** The part of the heap that the store may use for its caches. */
    public long storeCacheBytes() {
        return Math.min(heapBytes, sixteenths(9)) / 8;
    }

    /** Tells the operator how to get more memory, as the last clause of an error message. */
    public String advice() {
        return "raise --" + FLAG + " (now " + totalBytes + ")";
    }

    private long sixteenths(int count) {
        return (totalBytes - RUNTIME_BYTES - totalBytes / 16) / 16 * count;
    }
}
