package io.jangada.frontend.memory;

import java.util.List;

/**
 * The memory of one member, and its division between the heap, direct buffers, the storage engine
 * and the JVM itself.
 *
 * @param totalBytes the resident memory that the whole process stays within
 * @param heapBytes the heap from which limits are derived
 * @param directBytes the direct memory for all network and file buffers together
 * @param engineBytes the native memory for the engine's block cache and write buffers
 * @param warnings one line for the log if the parts exceed the budget
 */
public record MemoryBudget(
        long totalBytes,
        long heapBytes,
        long directBytes,
        long engineBytes,
        HeapSource heapSource,
        List<String> warnings) {
    /** The flag that sets the budget. */
    public static final String FLAG = "memory-budget-bytes";

    static final long MIB = 1 << 20;

    /** The budget without the flag and without a memory limit. */
    public static final long DEFAULT_BYTES = 512 * MIB;

    /** The smallest budget whose heap holds the node's queues and a request of 4 MB. */
    public static final long BYTES_MIN = 256 * MIB;

    /** Classes, compiled code, the compiler's arenas and thread stacks. */
    private static final long RUNTIME_MIB = 128;

    /** What direct buffers and the engine each get, however much an explicit heap takes. */
    private static final long NATIVE_BYTES_MIN = 16 * MIB;

    /** What a full collection leaves of an idle member. */
    private static final long MEMBER_BYTES = 14 * MIB;

    /** The account leaves this much of a small heap: its overdrafts do not shrink with the heap. */
    private static final long UNACCOUNTED_BYTES_MIN = 40 * MIB;

    /** No loan to the account leaves less headroom than this. */
    private static final long HEADROOM_BYTES_MIN = 16 * MIB;

    /** Holds the chunks of a snapshot that are in flight. */
    private static final long RAFT_BYTES_MIN = 10 * MIB;

    /** With this much, all of the node's queues have the library's default size. */
    private static final long RAFT_BYTES_MAX = 1024 * MIB;

    /** Why the JVM has the heap that it has. */
    public enum HeapSource {
        /** The heap is the budget's share. */
        BUDGET,
        /** The JVM's options set the heap. */
        OPTIONS
    }

    /**
     * Divides what the heap leaves of a budget.
     *
     * @param configuredBytes the value of the flag, at most the limit; 0 if it is not set
     * @param limitBytes the memory limit of the container; 0 if there is none
     * @param heapBytes the JVM's maximum heap
     */
    public static MemoryBudget of(
            long configuredBytes, long limitBytes, long heapBytes, HeapSource source) {
        long total = totalBytes(configuredBytes, limitBytes);
        long engine = Math.max(NATIVE_BYTES_MIN, usableMib(total) / 4 * MIB);
        if (source == HeapSource.BUDGET) {
            long direct = usableMib(total) * MIB - heapShare(total) - engine;
            return new MemoryBudget(total, heapBytes, direct, engine, source, List.of());
        }
        long direct = heapBytes / 3;
        long bound = configuredBytes > 0 ? total : limitBytes;
        if (bound == 0) {
            long sum = heapBytes + direct + engine + total - usableMib(total) * MIB;
            return new MemoryBudget(
                    Math.max(total, sum), heapBytes, direct, engine, source, List.of());
        }
        long rest = usableMib(bound) * MIB - heapBytes;
        List<String> warnings =
                rest >= 2 * NATIVE_BYTES_MIN
                        ? List.of()
                        : List.of(
                                ("a heap of %d MiB leaves too little of %d MiB for the JVM, network"
                                                + " buffers and the storage engine, so the member"
                                                + " can exceed that size; remove -Xmx and set --%s")
                                        .formatted(heapBytes / MIB, bound / MIB, FLAG));
        return new MemoryBudget(
                bound,
                heapBytes,
                Math.min(direct, Math.max(NATIVE_BYTES_MIN, rest / 7 * 3)),
                Math.clamp(rest / 7 * 4, NATIVE_BYTES_MIN, engine),
                source,
                warnings);
    }

    /** Returns the budget that a flag and a container's limit give; 0 stands for neither. */
    public static long totalBytes(long configuredBytes, long limitBytes) {
        if (configuredBytes > 0) {
            return configuredBytes;
        }
        return limitBytes > 0 ? limitBytes : DEFAULT_BYTES;
    }

    /** Returns the heap of a budget, in bytes. The launcher has the same formula. */
    public static long heapShare(long totalBytes) {
        return Math.ceilDiv(usableMib(totalBytes) * 9 / 16, 8) * 8 * MIB;
    }

    /** Returns the smallest budget, in steps of 64 MiB, whose heap has {@code heapBytes}. */
    public static long totalBytesForHeap(long heapBytes) {
        long total = BYTES_MIN;
        while (heapShare(total) < heapBytes) {
            total += 64 * MIB;
        }
        return total;
    }

    /** The collector's tables and the allocator's waste grow with the budget. */
    private static long usableMib(long totalBytes) {
        long mib = totalBytes / MIB;
        return mib - RUNTIME_MIB - mib / 16;
    }

    /**
     * Returns the budget that follows from a heap alone, for a member in a JVM that others have
     * sized.
     */
    public static MemoryBudget ofHeap(long heapBytes) {
        return of(0, 0, heapBytes, HeapSource.OPTIONS);
    }

    /** Like {@link #ofHeap}, with the maximum heap of this JVM. */
    public static MemoryBudget ofJvm() {
        return ofHeap(Runtime.getRuntime().maxMemory());
    }

    /** The part of the heap that is in the {@link MemoryAccount}. */
    public long accountBytes() {
        return Math.clamp(heapBytes - UNACCOUNTED_BYTES_MIN, heapBytes / 8 * 3, heapBytes / 2);
    }

    /** The part of the heap for the objects of an idle member. */
    public long memberBytes() {
        return Math.min(MEMBER_BYTES, heapBytes / 4);
    }

    /**
     * The part of the heap for entries and snapshot chunks on their way between peers, the log and
     * the store. A member needs it for writes that others have admitted, so it is not in the
     * account.
     */
    public long raftBytes() {
        long rest = heapBytes / 2 - memberBytes();
        return Math.clamp(rest / 8 * 3, Math.min(RAFT_BYTES_MIN, rest / 8 * 5), RAFT_BYTES_MAX);
    }

    /**
     * The length of the entries in the log's cache, which includes those that are not yet on disk.
     * They get five eighths of {@link #raftBytes}, at twice their length: see {@link HeapCost}.
     */
    public long logCacheBytes() {
        return raftBytes() / 16 * 5;
    }

    /** The part of the heap for the store's cache of keys, and its unwritten changes. */
    public long storeCacheBytes() {
        return Math.min((heapBytes / 2 - memberBytes() - raftBytes()) / 5 * 2, heapBytes / 8);
    }

    /** The rest of the heap, for the collector and for the account's loan and overdrafts. */
    public long headroomBytes() {
        return heapBytes - accountBytes() - memberBytes() - raftBytes() - storeCacheBytes();
    }

    /**
     * Returns what connections, open calls and state may take of the headroom once the account is
     * full. They make little garbage, and the calls that make much then get less memory. The rest
     * holds the account's overdrafts, among them three copies of the longest request.
     */
    long loanBytes(long requestBytesMax) {
        long headroom = headroomBytes();
        long overdrafts = 3 * HeapCost.ofArray(requestBytesMax) + accountBytes() / 16;
        return Math.clamp(headroom - Math.max(HEADROOM_BYTES_MIN, overdrafts), 0, headroom / 2);
    }

    /** Tells the operator how to get more memory, as the last clause of an error message. */
    public String advice() {
        return switch (heapSource) {
            case BUDGET -> "raise --" + FLAG + " (now " + totalBytes + ")";
            case OPTIONS ->
                    "enlarge the heap (now %d MiB) with -Xmx, or without -Xmx raise --%s"
                            .formatted(heapBytes / MIB, FLAG);
        };
    }
}
