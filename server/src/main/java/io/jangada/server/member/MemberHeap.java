package io.jangada.server.member;

import io.jangada.frontend.memory.HeapSizing;
import io.jangada.frontend.memory.JvmRestart;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.frontend.memory.MemoryBudget.HeapSource;
import io.jangada.node.ClusterVersion;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.datadir.ServerDirectory;
import io.jangada.server.datadir.StoreDirectory;
import io.jangada.server.legacy.LegacyHeap;
import io.jangada.transport.internal.text.ExceptionMessages;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Gives a member's process the heap that its store needs: the budget's share for a store on disk,
 * and the larger heap of release 0.4.0 for a store in memory. A JVM cannot change its maximum heap,
 * so the process is replaced if it has the wrong one.
 */
public final class MemberHeap implements LegacyHeap.Jvm {
    private static final System.Logger LOG = System.getLogger(MemberHeap.class.getName());

    private final ServerConfig config;
    private final long budgetBytes;
    private final List<String> warnings = new ArrayList<>();
    private volatile BooleanSupplier isStopping = () -> false;
    private volatile boolean hasStopSignal;

    private volatile MemoryBudget budget;

    private LegacyHeap legacy;

    /** A heap that stays as it is. */
    MemberHeap(ServerConfig config, MemoryBudget budget) {
        this.budget = budget;
        this.config = config;
        this.budgetBytes =
                MemoryBudget.totalBytes(config.memoryBudgetBytes(), HeapSizing.claimedLimitBytes());
        this.legacy = new LegacyHeap(this, budgetBytes, false);
    }

    /**
     * Derives the process's {@link MemoryBudget}, or replaces the process and does not return. Call
     * it before anything is logged or opened.
     *
     * @param canRestart whether a second JVM could read the same configuration
     */
    public static MemberHeap prepare(ServerConfig config, boolean canRestart) {
        MemberHeap heap = new MemberHeap(config, MemoryBudget.ofJvm());
        heap.deriveBudget(
                HeapSizing.derivedHeapBytes() == 0 ? HeapSource.OPTIONS : heap.fit(canRestart));
        heap.warnings.addAll(heap.budget.warnings());
        boolean growable = heap.budget.heapSource() == HeapSource.BUDGET;
        heap.legacy = new LegacyHeap(heap, heap.budgetBytes, growable);
        return heap;
    }

    private HeapSource fit(boolean canRestart) {
        long share = MemoryBudget.heapShare(budgetBytes);
        long needed = startsInMemory() ? LegacyHeap.bytes(budgetBytes) : share;
        if (needed != HeapSizing.derivedHeapBytes()) {
            String obstacle = canRestart ? restart(needed) : "its settings come from a pipe";
            warnings.add(describeFailure(needed, obstacle));
            return HeapSource.OPTIONS;
        }
        if (!canRestart) {
            return HeapSource.OPTIONS;
        }
        return needed == share ? HeapSource.BUDGET : HeapSource.IN_MEMORY_STORE;
    }

    /**
     * A member that starts with too small a heap calls {@link #resize}, whose choice then stays.
     */
    private boolean startsInMemory() {
        Path data = config.dataDir();
        if (!ServerDirectory.hasMember(data)) {
            return config.maxClusterVersion() == ClusterVersion.INITIAL;
        }
        if (StoreDirectory.isOnDisk(data)) {
            return false;
        }
        return config.maxClusterVersion() == ClusterVersion.INITIAL
                || StoreDirectory.expectsStoreInMemory(data)
                || HeapSizing.derivedHeapBytes() == LegacyHeap.bytes(budgetBytes);
    }

    private void deriveBudget(HeapSource source) {
        long heapBytes = Runtime.getRuntime().maxMemory();
        long configured = config.memoryBudgetBytes();
        long limit = HeapSizing.limitBytes();
        MemoryBudget claimed =
                MemoryBudget.of(configured, HeapSizing.claimedLimitBytes(), heapBytes, source);
        // A heap that does not follow the budget enlarges it, but not beyond a shared limit.
        budget =
                limit > 0 && claimed.totalBytes() > limit
                        ? MemoryBudget.of(configured, limit, heapBytes, source)
                        : claimed;
    }

    /** Returns only if the process cannot be replaced, and then says why. */
    private String restart(long heapBytes) {
        try {
            JvmRestart.withHeap(budgetBytes, heapBytes, () -> hasStopSignal);
            throw new IllegalStateException("the process was not replaced");
        } catch (IOException failure) {
            return ExceptionMessages.describe(failure);
        }
    }

    private static String describeFailure(long heapBytes, String obstacle) {
        return ("the member needs a heap of %d MiB, but cannot restart its JVM: %s; start it with"
                        + " JANGADA_JAVA_OPTS=-Xmx%1$dm")
                .formatted(heapBytes >> 20, obstacle);
    }

    @Override
    public MemoryBudget budget() {
        return budget;
    }

    /** What {@link #prepare} has to log. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    LegacyHeap legacy() {
        return legacy;
    }

    /** From now on, the heap follows the store of the running member. */
    public void supervise(MemberSupervisor supervisor) {
        isStopping = supervisor::isClosed;
        legacy.supervise(
                () -> supervisor.member().replica().store(),
                () -> supervisor.member().replica().node(),
                isStopping);
    }

    /** Prevents any further restart. The signal's handler must call this on its own thread. */
    public void onStopSignal() {
        hasStopSignal = true;
    }

    /** With a store on disk, the next JVM would choose the budget's heap again. */
    @Override
    public boolean canResize() {
        return !isStopping.getAsBoolean() && !StoreDirectory.isOnDisk(config.dataDir());
    }

    @Override
    public void resize(long heapBytes) {
        Logging.flush();
        LOG.log(Level.WARNING, describeFailure(heapBytes, restart(heapBytes)));
        deriveBudget(HeapSource.OPTIONS);
    }
}
