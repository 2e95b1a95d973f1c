package io.jangada.server.legacy;

import com.sun.management.HotSpotDiagnosticMXBean;

import io.jangada.kv.Store;
import io.jangada.server.memory.HeapSizing;
import io.jangada.server.memory.MemoryBudget;

import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The larger heap of a store in memory: its size, when it is needed, and how it is given back. */
public final class LegacyHeap {
    private static final long SHRINK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int BACKOFF_DOUBLINGS_MAX = 5;

    /** The share of the budget's heap at which a store in memory gets the larger heap. */
    private static final double STORE_SHARE_MAX = 0.3;

    private static final long MIB = 1 << 20;

    private LegacyHeap() {}

    /** Returns the heap for a store in memory on this host, which is at least the budget's. */
    public static long bytes(long budgetBytes) {
        return bytes(budgetBytes, HeapSizing.availableBytes(), HeapSizing.limitBytes() > 0);
    }

    /** At least the quarter of the memory that release 0.4.0 has, so its store fits. */
    public static long bytes(long budgetBytes, long availableBytes, boolean isLimit) {
        long mib = availableBytes / MIB;
        long underLimit = mib < 512 ? mib / 3 : (mib - 256) * 2 / 3;
        long heapMib = isLimit ? underLimit : Math.ceilDiv(availableBytes, 4 * MIB);
        return Math.max(heapMib * MIB, MemoryBudget.heapShare(budgetBytes));
    }

    /** Whether {@code store} is in memory, and too large to stay on a heap of this size. */
    public static boolean isNeededBy(Store store, long heapBytes) {
        return !store.isOnDisk() && store.bytes() > STORE_SHARE_MAX * heapBytes;
    }

    /** G1 returns memory only at the end of a marking cycle, and grows again under load. */
    public static void shrinkAfterConversion(
            long budgetBytes, Supplier<Store> store, BooleanSupplier closed) {
        long share = MemoryBudget.heapShare(budgetBytes);
        while (!store.get().isOnDisk() && !closed.getAsBoolean()) {
            LockSupport.parkNanos(SHRINK_INTERVAL_NANOS);
        }
        keepHeapTight();
        long fruitless = 0;
        while (!closed.getAsBoolean()) {
            long before = Runtime.getRuntime().totalMemory();
            long waitNanos = SHRINK_INTERVAL_NANOS;
            if (before > share + share / 4) {
                System.gc();
                // What is left is in use, for example by a backup of the old store.
                fruitless = Runtime.getRuntime().totalMemory() < before ? 0 : fruitless + 1;
                waitNanos <<= Math.min(fruitless, BACKOFF_DOUBLINGS_MAX);
            }
            LockSupport.parkNanos(waitNanos);
        }
    }

    /** Makes the collector return free heap beyond a third, instead of beyond 70%. */
    private static void keepHeapTight() {
        HotSpotDiagnosticMXBean jvm =
                ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        // The minimum first, because the JVM refuses a maximum below it.
        jvm.setVMOption("MinHeapFreeRatio", "10");
        jvm.setVMOption("MaxHeapFreeRatio", "33");
    }
}
