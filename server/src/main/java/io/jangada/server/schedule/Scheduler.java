package io.jangada.server.schedule;

import io.jangada.node.Part;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Runs passive {@link Part}s. A part has a turn when it starts, when it is woken, after a turn with
 * work, and when its {@linkplain Part#patience idle time} ends. Its turns never overlap. A part
 * that states no idle time sleeps until it is woken.
 *
 * <p>All parts that never block share one thread. One that may block borrows a thread for each
 * turn, so it delays no other part.
 */
public final class Scheduler implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Scheduler.class.getName());
    private static final long FOREVER = Long.MAX_VALUE;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final ScheduledThreadPoolExecutor shared =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().name("jangada-timers").daemon().factory());
    private final ExecutorService blocking =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().name("jangada-background-", 0).daemon().factory());
    private final Semaphore closedParts = new Semaphore(0);

    // Guarded by this, like the fields of the slots.
    private final List<Slot> slots = new ArrayList<>();
    private boolean closed;

    public Scheduler() {
        shared.setRemoveOnCancelPolicy(true);
    }

    /**
     * Returns a slot for a part that never blocks. The log says "{@code name} failed" if a turn
     * throws.
     */
    public Slot newSlot(String name) {
        return new Slot(name, shared);
    }

    /** Returns a slot for a part that may wait for the disk. */
    public Slot newBlockingSlot(String name) {
        return new Slot(name, blocking);
    }

    /** The place of one part. It exists first, so that the part can be given {@link #wake}. */
    public final class Slot {
        private final String name;
        private final Executor executor;
        private @Nullable Part part;
        private @Nullable Future<?> timeout;
        private boolean running;
        private boolean woken;

        private Slot(String name, Executor executor) {
            this.name = name;
            this.executor = executor;
        }

        /** Gives the part its first turn, unless the scheduler is closed. */
        public void start(Part started) {
            synchronized (Scheduler.this) {
                if (!closed) {
                    part = started;
                    slots.add(this);
                    wake();
                }
            }
        }

        /** Asks for a turn that begins after this call. Any thread. */
        public void wake() {
            synchronized (Scheduler.this) {
                woken = true;
                Part current = part;
                if (current != null && !running) {
                    if (timeout != null) {
                        timeout.cancel(false);
                    }
                    executor.execute(() -> run(current));
                    running = true;
                }
            }
        }

        private void run(Part current) {
            if (beginTurn() && scheduleNext(turn(current))) {
                return;
            }
            if (current instanceof AutoCloseable resource) {
                try {
                    resource.close();
                } catch (Exception fault) {
                    LOG.log(Level.ERROR, name + " failed", fault);
                } finally {
                    closedParts.release();
                }
            }
        }

        private boolean beginTurn() {
            synchronized (Scheduler.this) {
                woken = false;
                return !closed;
            }
        }

        /** Returns the time until the next turn. */
        private long turn(Part current) {
            try {
                return current.turn() ? 0 : current.patience(FOREVER);
            } catch (RuntimeException | Error fault) {
                LOG.log(Level.ERROR, name + " failed", fault);
                return RETRY_NANOS;
            }
        }

        /** Returns false if that was the last turn. */
        private boolean scheduleNext(long idleNanos) {
            synchronized (Scheduler.this) {
                if (closed) {
                    return false;
                }
                running = false;
                if (woken || idleNanos <= 0) {
                    wake();
                } else if (idleNanos != FOREVER) {
                    timeout = shared.schedule(this::wake, idleNanos, TimeUnit.NANOSECONDS);
                }
                return true;
            }
        }
    }

    /**
     * Starts no further turn. Each {@link AutoCloseable} part is closed after its last turn, and
     * this waits up to five seconds for that.
     */
    @Override
    public void close() {
        int closeable;
        synchronized (this) {
            closed = true;
            slots.forEach(Slot::wake);
            closeable =
                    (int) slots.stream().filter(slot -> slot.part instanceof AutoCloseable).count();
            slots.clear();
        }
        shared.shutdown();
        blocking.shutdown();
        try {
            boolean _ = closedParts.tryAcquire(closeable, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
