package io.jangada.embedded.internal;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs the application's callbacks. {@link #execute} never blocks, never throws and never runs the
 * task on the calling thread, so a member's threads may call it.
 *
 * <p>The application's executor promises none of that. The pool's threads therefore submit to it,
 * and run a task themselves if it is rejected. The callers bound the number of queued tasks.
 */
public final class CallbackExecutor implements Executor {
    /** How many callbacks may block before the others wait. Threads start on demand. */
    public static final int PARALLELISM = 32;

    /** The pool replaces threads that wait for a future, for up to this many callbacks. */
    private static final int POOLED_CALLBACKS_MAX = 256;

    public static final int THREADS_MAX = POOLED_CALLBACKS_MAX + PARALLELISM;

    private static final System.Logger LOG = System.getLogger(CallbackExecutor.class.getName());

    private final Executor pool;
    private final Runnable shutdown;
    private final @Nullable Executor application;
    private final AtomicInteger running = new AtomicInteger();
    private final AtomicBoolean rejectionLogged = new AtomicBoolean();

    /**
     * @param application the application's executor, or null to run the tasks in the pool
     */
    public CallbackExecutor(String threadName, @Nullable Executor application) {
        ForkJoinPool own = newPool(threadName);
        this.pool = new BatchingExecutor(task -> start(own, task));
        this.shutdown = own::shutdown;
        this.application = application;
    }

    /**
     * Uses a pool that grows to {@link #THREADS_MAX} threads if its tasks block, that rejects no
     * task, and that its owner shuts down.
     */
    public CallbackExecutor(Executor pool, @Nullable Executor application) {
        this.pool = pool;
        this.shutdown = () -> {};
        this.application = application;
    }

    private static ForkJoinPool newPool(String threadName) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        return new ForkJoinPool(
                PARALLELISM,
                owner -> {
                    ForkJoinWorkerThread thread = new ForkJoinWorkerThread(owner) {};
                    thread.setName(threadName);
                    thread.setContextClassLoader(loader);
                    return thread;
                },
                null,
                /* asyncMode= */ true,
                0,
                THREADS_MAX,
                PARALLELISM,
                saturated -> true,
                30,
                TimeUnit.SECONDS);
    }

    @Override
    public void execute(Runnable task) {
        Runnable submission = application == null ? task : () -> submit(application, task);
        pool.execute(() -> runOrHandOff(submission));
    }

    private static void start(ForkJoinPool pool, Runnable task) {
        try {
            pool.execute(task);
        } catch (RejectedExecutionException shutDown) {
            // A timer or a connection has ended a request after the member was closed.
            Thread.startVirtualThread(task);
        }
    }

    /** Keeps threads free for the completions that all the others may be waiting for. */
    private void runOrHandOff(Runnable task) {
        try {
            if (running.incrementAndGet() <= POOLED_CALLBACKS_MAX) {
                task.run();
            } else {
                Thread.startVirtualThread(task);
            }
        } finally {
            running.decrementAndGet();
        }
    }

    private void submit(Executor executor, Runnable task) {
        try {
            executor.execute(task);
        } catch (RuntimeException rejected) {
            if (!rejectionLogged.getAndSet(true)) {
                LOG.log(
                        Level.WARNING,
                        "the executor rejected a callback; rejected callbacks run on the member''s"
                                + " own callback threads: {0}",
                        rejected.toString());
            }
            task.run();
        }
    }

    /** Lets the threads end once the queued tasks have run. It does not wait for them. */
    public void shutdown() {
        shutdown.run();
    }
}
