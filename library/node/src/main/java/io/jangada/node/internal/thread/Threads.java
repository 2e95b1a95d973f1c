package io.jangada.node.internal.thread;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Creates, names and awaits the threads of a {@link Scheduler}. No other class in this module
 * creates threads. They are never interrupted, because an interrupt could close a file channel of
 * the state machine.
 */
final class Threads {
    private Threads() {}

    /** The role comes first, because Linux shows only 15 characters of a thread's name. */
    static String name(String role, String owner) {
        return "jangada-" + role + "-" + owner;
    }

    /** Returns an unstarted thread for one member. */
    static Thread newOwn(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Returns an unstarted thread that inherits no thread-local value of the member that asks. */
    static Thread newShared(String name, ClassLoader classLoader, Runnable task) {
        Thread thread =
                Thread.ofPlatform()
                        .name(name)
                        .daemon()
                        .inheritInheritableThreadLocals(false)
                        .unstarted(task);
        thread.setContextClassLoader(classLoader);
        return thread;
    }

    /** Returns an executor with one thread. Its shutdown drops the timers and all later tasks. */
    static ScheduledExecutorService newTimers(String name, ClassLoader classLoader) {
        var timers = new ScheduledThreadPoolExecutor(1, task -> newShared(name, classLoader, task));
        timers.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        timers.setRemoveOnCancelPolicy(true);
        timers.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return timers;
    }

    static void startVirtual(Runnable task) {
        Thread.startVirtualThread(task);
    }

    static TimeoutException describeStuck(Thread stuck) {
        TimeoutException where =
                new TimeoutException("the thread " + stuck.getName() + " is still running");
        where.setStackTrace(stuck.getStackTrace());
        return where;
    }

    static void join(Thread thread, long waitNanos) {
        long startNanos = System.nanoTime();
        boolean interrupted = false;
        for (long left = waitNanos;
                left > 0 && thread.isAlive();
                left = waitNanos - (System.nanoTime() - startNanos)) {
            try {
                TimeUnit.NANOSECONDS.timedJoin(thread, left);
            } catch (InterruptedException interruption) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
