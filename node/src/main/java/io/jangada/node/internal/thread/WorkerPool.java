package io.jangada.node.internal.thread;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Gives turns to parts that may block, on a few threads that start on demand. A worker that is
 * stuck in a turn while other parts wait is replaced. It is never interrupted, and a surplus worker
 * ends when it has been idle for a second.
 */
final class WorkerPool extends RunQueue {
    /** Stalls are counted in checks, so that a pause of the whole process is none. */
    static final long CHECK_NANOS = 10_000_000;

    /** A worker that waits or sleeps leaves its core free, so it is replaced early. */
    private static final int WAITING_CHECKS_MAX = 2;

    static final int RUNNING_CHECKS_MAX = 25;
    private static final long SURPLUS_IDLE_NANOS = 1_000_000_000;

    private final String threadName;
    private final int parallelism;
    private final int threadsMax;
    private final TimerQueue.Deadline check;
    private final ClassLoader classLoader = Thread.currentThread().getContextClassLoader();

    // Guarded by this, like the fields of the workers.
    private final List<Worker> workers;

    /** The workers that are neither parked nor stuck. */
    private int active;

    /** Those of the active workers that are about to take a part. */
    private int searching;

    private int holds;
    private boolean closed;

    private enum State {
        PARKED,
        SEARCHING,
        IN_TURN,
        STUCK
    }

    private final class Worker {
        final Thread thread = PartThreads.newSharedThread(threadName, () -> work(this));
        State state = State.PARKED;
        int checksInTurn;
        long parkedAtNanos;
    }

    WorkerPool(String threadName, int parallelism, int replacementsMax, TimerQueue timers) {
        this.threadName = threadName;
        this.parallelism = parallelism;
        this.threadsMax = parallelism + replacementsMax;
        this.workers = new ArrayList<>(threadsMax);
        this.check = timers.newDeadline(() -> LockSupport.unpark(replaceStuckWorkers()));
    }

    @Override
    void submit(ScheduledPart part) {
        Thread chosen;
        synchronized (this) {
            add(part);
            chosen = dispatch(holds == 0);
        }
        LockSupport.unpark(chosen);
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
     * Chooses one worker, which wakes the next if it leaves parts in the queue. The caller unparks
     * it outside the lock, for which the worker would otherwise wait at once.
     */
    private @Nullable Thread dispatch(boolean mayWake) {
        if (closed || size() == 0 || searching > 0) {
            return null;
        }
        try {
            Worker worker = mayWake && active < parallelism ? findWorker() : null;
            if (worker != null) {
                setState(worker, State.SEARCHING);
                return worker.thread;
            }
            check.fireWithin(CHECK_NANOS);
        } catch (OutOfMemoryError ignored) {
            // The part stays queued, and the next wake-up of any part tries again.
        }
        return null;
    }

    /** Prefers the oldest workers, so that surplus ones stay idle. */
    private @Nullable Worker findWorker() {
        for (Worker worker : workers) {
            if (worker.state == State.PARKED) {
                return worker;
            }
        }
        return workers.size() < threadsMax ? startWorker() : null;
    }

    private @Nullable Worker startWorker() {
        Worker worker = new Worker();
        worker.thread.setContextClassLoader(classLoader);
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
        active += state == State.SEARCHING || state == State.IN_TURN ? change : 0;
    }

    private synchronized @Nullable Thread replaceStuckWorkers() {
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
        ScheduledPart part = null;
        do {
            ScheduledPart busy = part != null && part.run() ? part : null;
            Thread chosen;
            synchronized (this) {
                part = exchange(self, busy);
                chosen = dispatch(true);
            }
            LockSupport.unpark(chosen);
        } while (part != null || park(self));
    }

    /** Puts a part that is still busy behind the others, and takes the first. */
    private @Nullable ScheduledPart exchange(Worker self, @Nullable ScheduledPart busy) {
        if (self.state == State.PARKED) {
            return null;
        }
        if (busy != null) {
            add(busy);
        }
        setState(self, State.PARKED);
        ScheduledPart next = closed || active >= parallelism ? null : poll();
        if (next == null) {
            self.parkedAtNanos = System.nanoTime();
        } else {
            setState(self, State.IN_TURN);
        }
        return next;
    }

    /** Returns false if the worker has to end. */
    private boolean park(Worker self) {
        boolean surplus;
        synchronized (this) {
            if (self.state != State.PARKED) {
                return true;
            }
            surplus = workers.indexOf(self) >= parallelism;
            if (closed
                    || (surplus && System.nanoTime() - self.parkedAtNanos >= SURPLUS_IDLE_NANOS)) {
                workers.remove(self);
                return false;
            }
        }
        LockSupport.parkNanos(this, surplus ? SURPLUS_IDLE_NANOS : Long.MAX_VALUE);
        Thread.interrupted(); // The application may have kept this thread, and interrupted it.
        return true;
    }

    synchronized int threadCount() {
        return workers.size();
    }

    /** Lets each worker end after its turn, and waits for those that are in none. */
    void close() {
        List<Thread> ending = new ArrayList<>();
        synchronized (this) {
            closed = true;
            for (Worker worker : workers) {
                if (worker.state == State.PARKED || worker.state == State.SEARCHING) {
                    LockSupport.unpark(worker.thread);
                    ending.add(worker.thread);
                }
            }
        }
        ending.forEach(thread -> PartThreads.join(thread, Long.MAX_VALUE));
    }
}
