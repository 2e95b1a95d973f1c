package io.jangada.node.internal.thread;

import io.jangada.node.internal.budget.HostBudget;
import io.jangada.node.internal.budget.TimerLoad;
import io.jangada.node.internal.thread.Place.Pool;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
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
    private final TimerThread timerThread;
    private final Map<Pool, WorkerPool> pools = new ConcurrentHashMap<>();
    private final Map<ScheduledExecutorService, EventLoopQueue> loops = new ConcurrentHashMap<>();
    private final List<WorkerPool> executors = new CopyOnWriteArrayList<>();
    private volatile boolean closed;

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
        this.timerThread =
                new TimerThread(
                        placement.timerThreadName(),
                        () -> executors.stream().anyMatch(WorkerPool::hasQueuedJobs));
        placement.pools().forEach(pool -> pools.put(pool, newPool(pool)));
    }

    private WorkerPool newPool(Pool pool) {
        return new WorkerPool(pool, timerThread.timers());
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
        if (closed) {
            throw new IllegalStateException("cannot start " + memberId + ": its host is closed");
        }
        return new AgentGroup(memberId, onFailure, agent -> place(agent, loop));
    }

    private PlacedAgent place(PlacedAgent.Spec agent, @Nullable ScheduledExecutorService loop) {
        Place place = placement.placeOf(agent);
        if (agent.nonBlocking() && loop != null) {
            return place instanceof Place.OwnThread
                    ? new EventLoopAgent(agent, loop)
                    : queue(agent, loops.computeIfAbsent(loop, this::newLoopQueue));
        }
        return switch (place) {
            case Place.OwnThread ignored -> new ThreadAgent(agent);
            case Place.WithTimers ignored -> queue(agent, timerThread);
            case Pool pool -> queue(agent, workersOf(pool));
        };
    }

    private QueuedAgent queue(PlacedAgent.Spec agent, RunQueue queue) {
        timerThread.start();
        return new QueuedAgent(agent, queue, timerThread.timers());
    }

    private WorkerPool workersOf(Pool pool) {
        return Objects.requireNonNull(pools.get(pool));
    }

    private EventLoopQueue newLoopQueue(ScheduledExecutorService loop) {
        return new EventLoopQueue(
                loop,
                placement.wokenAfterPass().stream().map(this::workersOf).toList(),
                this,
                budget == null ? new TimerLoad() : budget.timers);
    }

    /**
     * Returns an executor with a pool of its own. It rejects nothing, so its callers bound the
     * queue. After {@link #close} it finishes the queued tasks, and gives each later one a virtual
     * thread.
     */
    public Executor newExecutor(Pool pool) {
        timerThread.start();
        WorkerPool workers = newPool(pool);
        executors.add(workers);
        return workers::execute;
    }

    /** Ends the shared threads, without waiting for those at work. Stop the runners first. */
    @Override
    public void close() {
        closed = true;
        executors.forEach(WorkerPool::drain);
        timerThread.close();
        pools.values().forEach(WorkerPool::close);
    }
}
