package io.jangada.embedded;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs the retries and deadlines of all members, on one thread that ends when it is idle. The timer
 * of {@link CompletableFuture} does not do: it runs the callbacks of the application's own
 * timeouts, and those may wait for a request. Tasks must not block.
 */
final class RequestTimer {
    private static final ScheduledThreadPoolExecutor TIMER =
            new ScheduledThreadPoolExecutor(
                    1,
                    Thread.ofPlatform()
                            .name("jangada-request-timer")
                            .daemon()
                            .inheritInheritableThreadLocals(false)
                            .factory());

    static {
        TIMER.setRemoveOnCancelPolicy(true);
        TIMER.setKeepAliveTime(1, TimeUnit.SECONDS);
        TIMER.allowCoreThreadTimeOut(true);
    }

    private RequestTimer() {}

    /** Runs {@code task} after the delay, unless {@code request} completes first. */
    static void scheduleUnlessDone(CompletableFuture<?> request, long delayNanos, Runnable task) {
        Future<?> scheduled = TIMER.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        var unused = request.whenComplete((value, failure) -> scheduled.cancel(false));
    }

    static void schedule(long delayNanos, Runnable task) {
        var unused = TIMER.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }
}
