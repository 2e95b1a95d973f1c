package io.jangada.node.internal.thread;

import io.jangada.node.Part;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Runs each {@link Part} of a member on its own daemon thread. No other class in this module starts
 * threads. The threads are never interrupted, because an interrupt could close a file channel of
 * the state machine.
 */
public final class PartThreads {
    private static final long REPORT_RETRY_NANOS = 10_000_000;

    private final String namePrefix;
    private final BiConsumer<String, Throwable> onThreadFailure;
    private final List<Thread> threads = new ArrayList<>();
    private final List<WakeSignal> signals = new ArrayList<>();
    private volatile boolean stopped;

    /** The callback is invoked when a thread dies of an exception that its part threw. */
    public PartThreads(String namePrefix, BiConsumer<String, Throwable> onThreadFailure) {
        this.namePrefix = namePrefix;
        this.onThreadFailure = onThreadFailure;
    }

    /**
     * Starts a thread that runs {@code part} until {@link #stop}. When idle, it waits for {@code
     * signal} or for the given time.
     */
    public void start(String partName, Part part, WakeSignal signal, long idleNanosMax) {
        Thread thread =
                new Thread(() -> run(part, signal, idleNanosMax), namePrefix + "-" + partName);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler(this::report);
        threads.add(thread);
        signals.add(signal);
        thread.start();
    }

    /** Returns a source of the current stack of a started part, which any thread may use. */
    public Supplier<List<StackTraceElement>> stackOf(String partName) {
        String name = namePrefix + "-" + partName;
        Thread thread =
                threads.stream()
                        .filter(each -> each.getName().equals(name))
                        .findFirst()
                        .orElseThrow();
        return () -> List.of(thread.getStackTrace());
    }

    /**
     * The report needs memory, and the thread may have died for lack of it. The JVM ignores what
     * this handler throws, so a lost report would leave a member running without one of its parts.
     */
    private void report(Thread dead, Throwable cause) {
        do {
            try {
                String why = cause instanceof OutOfMemoryError ? "out of memory" : cause.toString();
                // The first use of "+" would link a call site, which needs far more memory.
                onThreadFailure.accept(dead.getName().concat(" failed: ").concat(why), cause);
                return;
            } catch (OutOfMemoryError stillFull) {
                LockSupport.parkNanos(REPORT_RETRY_NANOS);
            }
        } while (!stopped);
    }

    private void run(Part part, WakeSignal signal, long idleNanosMax) {
        while (!stopped) {
            // The embedder's code may have set the flag, and parking would then return at once.
            Thread.interrupted();
            if (!part.turn()) {
                signal.await(part.patience(idleNanosMax));
            }
        }
    }

    /** Lets every thread finish its turn, and joins all of them except the calling thread. */
    public void stop() {
        stop(Thread.currentThread());
    }

    /** Like {@link #stop()}, on behalf of a thread that waits for the caller and is not joined. */
    public void stop(Thread waiting) {
        stopped = true;
        signals.forEach(WakeSignal::run);
        threads.forEach(LockSupport::unpark); // The caller may be in a turn that defers a signal.
        for (Thread thread : threads) {
            if (!thread.equals(waiting)) {
                join(thread, Long.MAX_VALUE);
            }
        }
    }

    /**
     * Runs {@code task} on a new thread, and returns that once it has ended or the time is over.
     */
    public Thread runAndWait(String name, Runnable task, long waitNanos) {
        Thread thread = new Thread(task, namePrefix + "-" + name);
        thread.setDaemon(true);
        thread.start();
        join(thread, waitNanos);
        return thread;
    }

    /**
     * Returns an exception with the name and the stack of the thread that holds up {@code closer}.
     */
    public TimeoutException describeStuck(Thread closer) {
        Thread stuck =
                threads.stream()
                        .filter(thread ->
                                thread.isAlive() && !thread.equals(Thread.currentThread()))
                        .findFirst()
                        .orElse(closer);
        TimeoutException where =
                new TimeoutException("the thread " + stuck.getName() + " is still running");
        where.setStackTrace(stuck.getStackTrace());
        return where;
    }

    private static void join(Thread thread, long waitNanos) {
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
