package io.jangada.server.legacy;

import com.sun.management.HotSpotDiagnosticMXBean;

import io.jangada.frontend.memory.HeapSizing;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.frontend.memory.MemoryBudget.HeapSource;
import io.jangada.kv.Store;
import io.jangada.node.ClusterVersion;
import io.jangada.node.Node;

import java.lang.System.Logger.Level;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The larger heap of a store in memory: its size, when it is needed, and how it is given back. */
public final class LegacyHeap {
    private static final System.Logger LOG = System.getLogger(LegacyHeap.class.getName());
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long SHRINK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int BACKOFF_DOUBLINGS_MAX = 5;

    /** The share of the budget's heap at which a store in memory gets the larger heap. */
    private static final double STORE_SHARE_MAX = 0.3;

    private static final long MIB = 1 << 20;

    /** A store in memory shares the heap with everything else. */
    private static final double QUOTA_SHARE = 0.4;

    /** The process whose heap this is. */
    public interface Jvm {
        MemoryBudget budget();

        /** Whether a restart could give the member another heap now. */
        boolean canResize();

        /** Restarts the process. Returns only if that fails. */
        void resize(long heapBytes);
    }

    private final Jvm jvm;
    private final long budgetBytes;

    /** Set while the process has the budget's heap, and may turn out to need the larger one. */
    private volatile boolean growable;

    public LegacyHeap(Jvm jvm, long budgetBytes, boolean growable) {
        this.budgetBytes = budgetBytes;
        this.jvm = jvm;
        this.growable = growable;
    }

    /** Returns the largest quota for a store on a heap of {@code heapBytes}. */
    static long quotaFor(long heapBytes) {
        return (long) (heapBytes * QUOTA_SHARE);
    }

    public static String adviceForQuota(long quotaBytes) {
        return "at cluster version 1 the store is in memory, and that quota needs JANGADA_JAVA_OPTS=-Xmx%dm"
                .formatted(Math.ceilDiv(quotaBytes, quotaFor(MIB)));
    }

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

    /** Returns the largest heap that a store in memory has, or will be given, in this process. */
    public long largestBytes() {
        MemoryBudget budget = jvm.budget();
        return budget.heapSource() == HeapSource.BUDGET
                ? bytes(budget.totalBytes())
                : budget.heapBytes();
    }

    /**
     * From now on, enlarges the heap if the version is held, or shrinks it after the conversion.
     */
    public void supervise(Supplier<Store> store, Supplier<Node<?>> node, BooleanSupplier closed) {
        Thread.Builder thread = Thread.ofPlatform().daemon().name("jangada-heap");
        if (jvm.budget().heapSource() == HeapSource.IN_MEMORY_STORE) {
            thread.start(() -> shrinkAfterConversion(store, closed));
        } else if (growable) {
            thread.start(() -> {
                while (growable && !closed.getAsBoolean() && !store.get().isOnDisk()) {
                    growIfVersionIsHeld(node.get());
                    LockSupport.parkNanos(POLL_NANOS);
                }
            });
        }
    }

    private void growIfVersionIsHeld(Node<?> node) {
        if (node.clusterVersion() == ClusterVersion.INITIAL
                && node.memberVersions().values().stream()
                        .anyMatch(support -> support.allowed() == ClusterVersion.INITIAL)) {
            grow("another member keeps the cluster version at 1");
        }
    }

    /**
     * The apply thread calls this. It applies the log while the rest of the member is still
     * starting, and could fill the heap before any other thread has looked.
     */
    public void onBatchApplied(Store store) {
        if (growable
                && !store.isOnDisk()
                && store.bytes() > STORE_SHARE_MAX * jvm.budget().heapBytes()) {
            grow("the store has grown to " + store.bytes() + " bytes and is not on disk yet");
        }
    }

    public void beforeRestore() {
        grow("it has received a snapshot of cluster version 1");
    }

    /** Restarts the JVM with the heap for a store in memory. Returns if it has that, or cannot. */
    private synchronized void grow(String reason) {
        if (!growable || !jvm.canResize()) {
            return;
        }
        growable = false;
        long larger = largestBytes();
        if (larger > HeapSizing.derivedHeapBytes()) {
            LOG.log(
                    Level.INFO,
                    "restarting with a heap of %d MiB for a store in memory, because %s"
                            .formatted(larger >> 20, reason));
            jvm.resize(larger);
        }
    }

    /** G1 returns memory only at the end of a marking cycle, and grows again under load. */
    private void shrinkAfterConversion(Supplier<Store> store, BooleanSupplier closed) {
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
