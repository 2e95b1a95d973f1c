package io.jangada.node.internal.thread;

import io.jangada.node.internal.budget.HostBudget;
import io.jangada.node.internal.budget.TimerLoad;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;

/**
 * Runs the parts of any number of members where its {@link Placement} says. Threads start on
 * demand, so a scheduler whose agents all have their own need not be closed. Thread-safe.
 */
public final class Scheduler implements AgentScheduler, AutoCloseable {
    private final Placement placement;
    private final @Nullable HostBudget budget;
    private final ClassLoader classLoader = Thread.currentThread().getContextClassLoader();
    private final ScheduledExecutorService timers;
    private final Map<Pool, WorkerPool> pools = new ConcurrentHashMap<>();
    private final Map<ScheduledExecutorService, EventLoopQueue> loops = new ConcurrentHashMap<>();

    /** Creates a scheduler whose members share at most threads. */
    public Scheduler(Placement placement) {
        this(placement, null);
    }

    /**
     * @param budget is charged by every member that runs on this scheduler
     */
    public Scheduler(Placement placement, @Nullable HostBudget budget) {
        this.placement = placement;
        this.budget = budget;
        this.timers = Threads.newTimers(placement.timerThreadName(), classLoader);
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
    public AgentRunner newRunner(
            String memberId,
            BiConsumer<String, Throwable> onFailure,
            @Nullable ScheduledExecutorService loop) {
        if (timers.isShutdown()) {
            throw new IllegalStateException("cannot start " + memberId + ": its host is closed");
        }
        return new AgentGroup(memberId, onFailure, this, loop);
    }

    /** The thread of the timers, which can be the event loop of agents that never block. */
    public ScheduledExecutorService timerLoop() {
        return timers;
    }

    PlacedAgent place(
            PlacedAgent.Spec agent,
            String threadName,
            @Nullable ScheduledExecutorService loop,
            Runnable failureSignal) {
        Pool pool = placement.poolOf(agent);
        if (pool == null) {
            return loop == null
                    ? new ThreadAgent(agent, threadName)
                    : new EventLoopAgent(agent, loop, failureSignal);
        }
        RunQueue queue =
                loop == null ? workersOf(pool) : loops.computeIfAbsent(loop, this::newLoopQueue);
        return new QueuedAgent(agent, queue, timers);
    }

    private WorkerPool workersOf(Pool pool) {
        return pools.computeIfAbsent(
                pool,
                _ -> {
                    // Starts the timer thread before stuck workers reach the limit on threads.
                    timers.execute(() -> {});
                    return new WorkerPool(pool, timers, classLoader);
                });
    }

    private EventLoopQueue newLoopQueue(ScheduledExecutorService loop) {
        return new EventLoopQueue(
                loop,
                placement.wokenAfterPass().stream().map(this::workersOf).toList(),
                this,
                budget == null ? new TimerLoad() : budget.timers);
    }

    /**
     * Returns an executor on the threads of {@code pool}. It rejects nothing, so its callers bound
     * the queue. After {@link #close}, each queued or later task gets a virtual thread.
     */
    public Executor newExecutor(Pool pool) {
        return workersOf(pool)::execute;
    }

    /** Ends the shared threads, without waiting for those at work. Stop the runners first. */
    @Override
    public void close() {
        timers.shutdown();
        pools.values().forEach(WorkerPool::close);
    }
}
