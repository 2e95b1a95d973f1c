package io.jangada.server.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;

import java.lang.management.ManagementFactory;
import java.util.List;

/**
 * What the launcher has told this JVM about its memory, and the heap of a member whose store is not
 * on disk yet.
 */
public final class HeapSizing {
    /** Repeats an {@code -Xmx} that was derived from a budget, and that the member may change. */
    static final String HEAP_PROPERTY = "jangada.heapBytes";

    /** The memory limit of the process's cgroup. */
    private static final String LIMIT_PROPERTY = "jangada.memoryLimitBytes";

    private static final long MIB = MemoryBudget.MIB;

    private HeapSizing() {}

    /** Returns the container's memory limit, or 0 if there is none. */
    public static long limitBytes() {
        return Long.getLong(LIMIT_PROPERTY, 0);
    }

    /** Returns the heap that was derived for this JVM, or 0 if the user's options set the heap. */
    public static long derivedHeapBytes() {
        long derived = Long.getLong(HEAP_PROPERTY, 0);
        // A later option may have replaced it. Some collectors do not report a survivor space.
        boolean applies = Math.abs(Runtime.getRuntime().maxMemory() - derived) <= derived / 8;
        return applies ? derived : 0;
    }

    /** Returns the JVM options for a heap that the member may change, as the launcher has them. */
    public static List<String> options(long budgetBytes, long heapBytes) {
        return List.of(
                "-Xms" + MemoryBudget.heapShare(budgetBytes) / MIB + "m",
                "-Xmx" + heapBytes / MIB + "m",
                "-D" + HEAP_PROPERTY + "=" + heapBytes);
    }

    /** Returns the container's limit, or else the host's memory. */
    public static long availableBytes() {
        return limitBytes() > 0 ? limitBytes() : Host.MEMORY_BYTES;
    }

    /** Returns the heap for a store in memory on this host, which is at least the budget's. */
    public static long inMemoryStoreHeapBytes(long budgetBytes) {
        return inMemoryStoreHeapBytes(budgetBytes, availableBytes(), limitBytes() > 0);
    }

    /** At least the quarter of the memory that release 0.4.0 has, so its store fits. */
    static long inMemoryStoreHeapBytes(long budgetBytes, long availableBytes, boolean isLimit) {
        long mib = availableBytes / MIB;
        long underLimit = mib < 512 ? mib / 3 : (mib - 256) * 2 / 3;
        long heapMib = isLimit ? underLimit : Math.ceilDiv(availableBytes, 4 * MIB);
        return Math.max(heapMib * MIB, MemoryBudget.heapShare(budgetBytes));
    }

    /** Makes the collector return free heap beyond a third, instead of beyond 70%. */
    public static void keepHeapTight() {
        HotSpotDiagnosticMXBean jvm =
                ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        // The minimum first, because the JVM refuses a maximum below it.
        jvm.setVMOption("MinHeapFreeRatio", "10");
        jvm.setVMOption("MaxHeapFreeRatio", "33");
    }

    /** A holder, because an ordinary restart should not wait for the management classes. */
    private static final class Host {
        static final long MEMORY_BYTES =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                        .getTotalMemorySize();
    }
}
