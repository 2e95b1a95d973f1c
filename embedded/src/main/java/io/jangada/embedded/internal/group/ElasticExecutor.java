package io.jangada.embedded.internal.group;

import io.jangada.embedded.internal.host.HostEnvironment;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs tasks on a few threads, which end when they are idle, and adds threads while tasks are stuck
 * and others wait. It rejects nothing, so its callers bound the queue.
 */
public final class ElasticExecutor extends ThreadPoolExecutor {
    private static final long IDLE_SECONDS = 2;

    // Counted in checks, so that a pause of the process is no stall. A runnable thread may only
    // lack a core.
    private static final int WAITING_CHECKS_MAX = 2;
    private static final int RUNNING_CHECKS_MAX = 25;

    private final int parallelism;
    private final int threadsMax;
    private final Duration checkInterval;
    private final HostEnvironment.Timer timer;
    private final AtomicBoolean checking = new AtomicBoolean();

    /** For each thread in a task, the checks that have seen it there. */
    private final Map<Thread, Integer> busy = new ConcurrentHashMap<>();

    public ElasticExecutor(
            String threadName,
            int parallelism,
            int threadsMax,
            Duration checkInterval,
            HostEnvironment.Timer timer) {
        super(
                parallelism,
                parallelism,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                (late, pool) -> Thread.startVirtualThread(late));
        this.parallelism = parallelism;
        this.threadsMax = threadsMax;
        this.checkInterval = checkInterval;
        this.timer = timer;
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        setThreadFactory(work -> {
            Thread thread =
                    Thread.ofPlatform()
                            .name(threadName)
                            .daemon()
                            .inheritInheritableThreadLocals(false)
                            .unstarted(work);
            thread.setContextClassLoader(loader);
            return thread;
        });
        allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        super.execute(task);
        scheduleCheck();
    }

    @Override
    protected void beforeExecute(Thread thread, Runnable task) {
        busy.put(thread, 0);
    }

    @Override
    protected void afterExecute(Runnable task, Throwable thrown) {
        busy.remove(Thread.currentThread());
    }

    private void scheduleCheck() {
        if (!checking.get() && !checking.getAndSet(true)) {
            var unused = timer.schedule(this::check, checkInterval.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void check() {
        int stuck = 0;
        for (Thread thread : busy.keySet()) {
            Integer checks = busy.computeIfPresent(thread, (same, count) -> count + 1);
            int limit =
                    thread.getState() == Thread.State.RUNNABLE
                            ? RUNNING_CHECKS_MAX
                            : WAITING_CHECKS_MAX;
            stuck += checks != null && checks >= limit ? 1 : 0;
        }
        try {
            resize(
                    Math.min(
                            threadsMax,
                            parallelism + 2 * stuck)); // Tasks that block come in numbers.
        } finally {
            checking.set(false);
            if (!getQueue().isEmpty()) {
                scheduleCheck();
            }
        }
    }

    private void resize(int threads) {
        setMaximumPoolSize(Math.max(threads, getCorePoolSize()));
        setCorePoolSize(threads);
        setMaximumPoolSize(threads);
        if (!getQueue().isEmpty()) {
            prestartCoreThread();
        }
    }
}
