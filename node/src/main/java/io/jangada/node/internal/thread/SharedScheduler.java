package io.jangada.node.internal.thread;

import io.jangada.node.internal.budget.HostBudget;
import io.jangada.node.internal.budget.TimerLoad;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;

/**
 * Runs the parts of any number of members on a few threads. Thread-safe.
 *
 * <p>A part's name chooses its pool. {@code append} and {@code vote} run on one thread, in the
 * order of their wake-ups. {@code apply}, {@code snapshot}, {@code watchdog} and {@code log} call
 * the application, and each have their own pool, as has {@code checkpoint}, which makes room for
 * every group's writes. All others share the pool for disk work. A part with more work goes to the
 * end of its queue after each turn.
 */
public final class SharedScheduler implements PartScheduler, AutoCloseable {
    /** How many workers of a pool may be stuck in the application's code without slowing it. */
    public static final int STUCK_WORKERS_MAX = 256;

    private static final int APPLY_THREADS_MAX = 8;
    private static final int DISK_THREADS = 4;
    private static final int SNAPSHOT_THREADS = 2;

    private final @Nullable HostBudget budget;
    private final WakeSignal timerSignal = new WakeSignal();
    private final TimerQueue timers = new TimerQueue(System::nanoTime, timerSignal);
    private final Thread timerThread;
    private final WorkerPool wal;
    private final WorkerPool checkpoint;
    private final WorkerPool disk;
    private final WorkerPool apply;
    private final WorkerPool snapshot;
    private final WorkerPool watchdog;
    private final WorkerPool logger;

    /** For the drivers whose transport has no event loop. */
    private final WorkerPool raft;

    private final Map<ScheduledExecutorService, EventLoopQueue> loops = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** Creates a scheduler whose members share only threads. */
    public SharedScheduler(String name) {
        this(name, null);
    }

    /**
     * @param name the end of the threads' names
     * @param budget is charged by every member that has this scheduler as its clock
     */
    public SharedScheduler(String name, @Nullable HostBudget budget) {
        int applyThreads = Math.min(Runtime.getRuntime().availableProcessors(), APPLY_THREADS_MAX);
        this.budget = budget;
        this.wal = newPool("wal", name, 1, 0);
        this.checkpoint = newPool("checkpoint", name, 1, 0);
        this.disk = newPool("disk", name, DISK_THREADS, 0);
        this.apply = newPool("apply", name, applyThreads, STUCK_WORKERS_MAX);
        this.snapshot = newPool("snapshot", name, SNAPSHOT_THREADS, STUCK_WORKERS_MAX);
        this.watchdog = newPool("watchdog", name, 1, STUCK_WORKERS_MAX);
        this.logger = newPool("log", name, 1, 0);
        this.raft = newPool("raft", name, 1, 0);
        this.timerThread =
                PartThreads.newSharedThread(PartThreads.threadName("timer", name), this::runTimers);
        timerThread.start();
    }

    private WorkerPool newPool(String role, String name, int threads, int replacementsMax) {
        return new WorkerPool(PartThreads.threadName(role, name), threads, replacementsMax, timers);
    }

    private void runTimers() {
        while (!closed) {
            try {
                if (!timers.turn()) {
                    timerSignal.await(timers.patience(Long.MAX_VALUE));
                }
            } catch (OutOfMemoryError full) {
                LockSupport.parkNanos(WorkerPool.CHECK_NANOS); // Every member needs this thread.
            }
        }
    }

    @Override
    public long now() {
        return System.nanoTime();
    }

    @Override
    public @Nullable HostBudget budget() {
        return budget;
    }

    /** The loop must outlive the members. */
    @Override
    public PartRunner newRunner(
            String memberId,
            BiConsumer<String, Throwable> onFailure,
            @Nullable ScheduledExecutorService loop) {
        if (closed) {
            throw new IllegalStateException("cannot start " + memberId + ": its host is closed");
        }
        RunQueue nonBlocking = loop == null ? raft : loops.computeIfAbsent(loop, this::newQueue);
        return new SharedRunner(memberId, onFailure, this::poolOf, nonBlocking, timers);
    }

    private EventLoopQueue newQueue(ScheduledExecutorService loop) {
        return new EventLoopQueue(
                loop, List.of(wal, apply), this, budget == null ? new TimerLoad() : budget.timers);
    }

    private RunQueue poolOf(String partName) {
        return switch (partName) {
            case "append", "vote" -> wal;
            case "checkpoint" -> checkpoint;
            case "apply" -> apply;
            case "snapshot" -> snapshot;
            case "watchdog" -> watchdog;
            case "log" -> logger;
            default -> disk;
        };
    }

    /** Ends the threads, without waiting for those in a turn. Stop the runners first. */
    @Override
    public void close() {
        closed = true;
        timerSignal.run();
        PartThreads.join(timerThread, Long.MAX_VALUE);
        List.of(wal, checkpoint, disk, apply, snapshot, watchdog, logger, raft)
                .forEach(WorkerPool::close);
    }
}
