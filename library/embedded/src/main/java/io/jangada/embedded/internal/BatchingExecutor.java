package io.jangada.embedded.internal;

import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs a burst of quick tasks on one thread of a pool, because waking a thread for each costs more
 * than the task. While tasks wait, a second thread monitors the progress, and joins in if the tasks
 * block or are slow. Thread-safe.
 */
final class BatchingExecutor implements Executor {
    private static final long CHECK_NANOS = 500_000;

    /** With fewer in one check, a task takes longer than the wake-up of another thread. */
    private static final int TASKS_PER_CHECK_MIN = 25;

    private final Executor pool;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /** Includes a worker that the pool has yet to start. */
    private final AtomicInteger workerCount = new AtomicInteger();

    private final Set<Thread> workers = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean hasMonitor = new AtomicBoolean();
    private final AtomicLong startedTasks = new AtomicLong();

    /**
     * @param pool must neither throw nor run a task on the calling thread
     */
    BatchingExecutor(Executor pool) {
        this.pool = pool;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        dispatch();
    }

    private void dispatch() {
        if (tasks.isEmpty()) {
            return;
        }
        if (workerCount.get() == 0 && workerCount.compareAndSet(0, 1)) {
            pool.execute(this::work);
        } else if (!hasMonitor.get() && hasMonitor.compareAndSet(false, true)) {
            pool.execute(this::monitor);
        }
    }

    private void work() {
        workers.add(Thread.currentThread());
        try {
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                startedTasks.incrementAndGet();
                task.run();
                Thread.interrupted(); // One task must not interrupt the next.
            }
        } finally {
            workers.remove(Thread.currentThread());
            workerCount.decrementAndGet();
            dispatch();
        }
    }

    private void monitor() {
        boolean isStalled = awaitStall();
        if (isStalled) {
            workerCount.incrementAndGet();
        }
        hasMonitor.set(false);
        dispatch();
        if (isStalled) {
            work();
        }
    }

    /** Returns false if the queue becomes empty first. */
    private boolean awaitStall() {
        while (!tasks.isEmpty() && !areAllWorkersWaiting()) {
            long before = startedTasks.get();
            LockSupport.parkNanos(this, CHECK_NANOS);
            if (startedTasks.get() - before < TASKS_PER_CHECK_MIN) {
                break;
            }
        }
        return !tasks.isEmpty();
    }

    /** A task that waits for the result of a later one must not be delayed by a check. */
    private boolean areAllWorkersWaiting() {
        for (Thread worker : workers) {
            Thread.State state = worker.getState();
            if (state != Thread.State.WAITING && state != Thread.State.TIMED_WAITING) {
                return false;
            }
        }
        return !workers.isEmpty();
    }
}
