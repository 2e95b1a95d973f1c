package io.jangada.node.internal.thread;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs jobs that may block, on the threads of a {@link Pool}. A worker that is stuck in a job while
 * others wait is replaced. It is never interrupted, and a surplus worker ends when it has been idle
 * for a second.
 */
final class WorkerPool extends RunQueue {
    /** A worker that waits or sleeps leaves its core free, so it is replaced early. */
    private static final int WAITING_CHECKS_MAX = 2;

    static final int RUNNING_CHECKS_MAX = 25;
    private static final long SURPLUS_IDLE_NANOS = 1_000_000_000;

    private final Pool pool;
    private final ScheduledExecutorService timers;
    private final ClassLoader classLoader;

    // Guarded by this, like the fields of the workers.
    private final List<Worker> workers;

    /** The workers that are neither parked nor stuck. */
    private int active;

    /** Those of the active workers that are about to take a job. */
    private int searching;

    private int stuck;
    private int startedThreads;
    private int holds;
    private boolean checkScheduled;
    private boolean closed;

    private enum State {
        PARKED,
        SEARCHING,
        IN_TURN,
        STUCK
    }

    private final class Worker {
        final Thread thread =
                Threads.newShared(
                        pool.threadName().apply(startedThreads++), classLoader, () -> work(this));
        State state = State.PARKED;
        int checksInTurn;
        long parkedAtNanos;
    }

    WorkerPool(Pool pool, ScheduledExecutorService timers, ClassLoader classLoader) {
        this.classLoader = classLoader;
        this.pool = pool;
        this.workers = new ArrayList<>(pool.threadsMax());
        this.timers = timers;
    }

    @Override
    void submit(Job job) {
        Thread chosen;
        synchronized (this) {
            add(job);
            chosen = dispatch(holds == 0);
        }
        LockSupport.unpark(chosen);
    }

    /** Queues a task. Never blocks. */
    void execute(Runnable task) {
        submit(new Job(() -> runTask(task)));
    }

    private static boolean runTask(Runnable task) {
        Thread thread = Thread.currentThread();
        try {
            task.run();
        } catch (Throwable thrown) {
            try {
                thread.getUncaughtExceptionHandler().uncaughtException(thread, thrown);
            } catch (Throwable ignored) {
                // The JVM ignores it too, and the pool counts on this worker.
            }
        }
        Thread.interrupted(); // One task must not interrupt the next.
        return false;
    }

    /** Wakes no worker until {@link #release}, or until the next check if the caller blocks. */
    synchronized void hold() {
        holds++;
    }

    void release() {
        Thread chosen;
        synchronized (this) {
            holds--;
            chosen = dispatch(true);
        }
        LockSupport.unpark(chosen);
    }

    /**
     * Chooses one worker, which wakes the next if it leaves jobs in the queue. The caller unparks
     * it outside the lock, for which the worker would otherwise wait at once.
     */
    private @Nullable Thread dispatch(boolean mayWake) {
        while (closed && size() > 0) {
            Threads.startVirtual(Objects.requireNonNull(poll())::run);
        }
        if (size() == 0 || searching > 0) {
            return null;
        }
        try {
            Worker worker = mayWake && hasRoomForWorker() ? findWorker() : null;
            if (worker != null) {
                setState(worker, State.SEARCHING);
                return worker.thread;
            }
            if (!checkScheduled) {
                var _ = timers.schedule(this::check, pool.checkNanos(), TimeUnit.NANOSECONDS);
                checkScheduled = true;
            }
        } catch (OutOfMemoryError ignored) {
            // The job stays queued, and the next one tries again.
        }
        return null;
    }

    private boolean hasRoomForWorker() {
        return active < pool.parallelism() + (pool.replacementsPerStuck() - 1) * stuck;
    }

    /** Prefers the oldest workers, so that surplus ones stay idle. */
    private @Nullable Worker findWorker() {
        for (Worker worker : workers) {
            if (worker.state == State.PARKED) {
                return worker;
            }
        }
        return workers.size() < pool.threadsMax() ? startWorker() : null;
    }

    private @Nullable Worker startWorker() {
        Worker worker = new Worker();

        try {
            worker.thread.start();
        } catch (OutOfMemoryError noMoreThreads) {
            return null;
        }
        workers.add(worker);
        return worker;
    }

    private void setState(Worker worker, State next) {
        count(worker.state, -1);
        worker.state = next;
        worker.checksInTurn = 0;
        count(next, 1);
    }

    private void count(State state, int change) {
        searching += state == State.SEARCHING ? change : 0;
        stuck += state == State.STUCK ? change : 0;
        active += state == State.SEARCHING || state == State.IN_TURN ? change : 0;
    }

    private void check() {
        LockSupport.unpark(replaceStuckWorkers());
    }

    private synchronized @Nullable Thread replaceStuckWorkers() {
        checkScheduled = false;
        for (int i = 0; i < workers.size(); i++) {
            Worker worker = workers.get(i);
            if (worker.state == State.IN_TURN) {
                boolean runs = worker.thread.getState() == Thread.State.RUNNABLE;
                if (++worker.checksInTurn >= (runs ? RUNNING_CHECKS_MAX : WAITING_CHECKS_MAX)) {
                    setState(worker, State.STUCK);
                }
            }
        }
        return dispatch(true);
    }

    private void work(Worker self) {
        Job job = null;
        do {
            Job busy = job != null && job.run() ? job : null;
            Thread chosen;
            synchronized (this) {
                job = exchange(self, busy);
                chosen = dispatch(true);
            }
            LockSupport.unpark(chosen);
        } while (job != null || park(self));
    }

    /** Puts a job that is still busy behind the others, and takes the first. */
    private @Nullable Job exchange(Worker self, @Nullable Job busy) {
        if (self.state == State.PARKED) {
            return null;
        }
        if (busy != null && !closed) {
            add(busy);
        }
        setState(self, State.PARKED);
        Job next = closed || !hasRoomForWorker() ? null : poll();
        if (next == null) {
            self.parkedAtNanos = System.nanoTime();
        } else {
            setState(self, State.IN_TURN);
        }
        return next;
    }

    /** Returns false if the worker has to end. */
    private boolean park(Worker self) {
        long idleNanosMax;
        synchronized (this) {
            if (self.state != State.PARKED) {
                return true;
            }
            boolean surplus = workers.indexOf(self) >= pool.parallelism();
            idleNanosMax = surplus ? SURPLUS_IDLE_NANOS : pool.idleNanosMax();
            if (closed || System.nanoTime() - self.parkedAtNanos >= idleNanosMax) {
                workers.remove(self);
                return false;
            }
        }
        LockSupport.parkNanos(this, idleNanosMax);
        Thread.interrupted(); // The application may have kept this thread, and interrupted it.
        return true;
    }

    synchronized int threadCount() {
        return workers.size();
    }

    /**
     * Lets each worker end after its turn, and waits for those that are in none. Each job that is
     * queued, now or later, runs once on a virtual thread.
     */
    void close() {
        List<Thread> ending = new ArrayList<>();
        synchronized (this) {
            closed = true;
            dispatch(false);
            for (Worker worker : workers) {
                if (worker.state == State.PARKED || worker.state == State.SEARCHING) {
                    LockSupport.unpark(worker.thread);
                    ending.add(worker.thread);
                }
            }
        }
        ending.forEach(thread -> Threads.join(thread, Long.MAX_VALUE));
    }
}
