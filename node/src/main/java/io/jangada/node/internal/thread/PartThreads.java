package io.jangada.node.internal.thread;

import io.jangada.node.Part;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Runs each {@link Part} of a member on its own daemon thread. No other class in this module
 * creates threads. The threads are never interrupted, because an interrupt could close a file
 * channel of the state machine.
 */
public final class PartThreads implements PartRunner {
    private static final long REPORT_RETRY_NANOS = 10_000_000;

    private final String memberId;
    private final BiConsumer<String, Throwable> onThreadFailure;
    private final List<Thread> threads = new ArrayList<>();
    private final List<WakeSignal> signals = new ArrayList<>();
    private volatile boolean stopped;
    private @Nullable Thread closer;

    /** The callback is invoked when a thread dies of an exception that its part threw. */
    public PartThreads(String memberId, BiConsumer<String, Throwable> onThreadFailure) {
        this.memberId = memberId;
        this.onThreadFailure = onThreadFailure;
    }

    @Override
    public void start(String partName, Part part, WakeSignal signal, long idleNanosMax) {
        Thread thread =
                new Thread(() -> run(part, signal, idleNanosMax), threadName(partName, memberId));
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler(this::report);
        threads.add(thread);
        signals.add(signal);
        thread.start();
    }

    @Override
    public Supplier<List<StackTraceElement>> stackOf(String partName) {
        String name = threadName(partName, memberId);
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
                onThreadFailure.accept(describeFailure(dead.getName(), cause), cause);
                return;
            } catch (OutOfMemoryError stillFull) {
                LockSupport.parkNanos(REPORT_RETRY_NANOS);
            }
        } while (!stopped);
    }

    /** Returns an unstarted thread that inherits no thread-local value of the member that asks. */
    static Thread newSharedThread(String name, Runnable task) {
        return Thread.ofPlatform()
                .name(name)
                .daemon()
                .inheritInheritableThreadLocals(false)
                .unstarted(task);
    }

    /** The role comes first, because Linux shows only 15 characters of a thread's name. */
    public static String threadName(String role, String memberId) {
        return "jangada-" + role + "-" + memberId;
    }

    public static String describeFailure(String partName, Throwable cause) {
        String why = cause instanceof OutOfMemoryError ? "out of memory" : cause.toString();
        // The first use of "+" would link a call site, which needs far more memory.
        return partName.concat(" failed: ").concat(why);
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

    @Override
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

    @Override
    public void runShutdown(Runnable shutdown, long waitNanos) {
        closer = new Thread(shutdown, threadName("close", memberId));
        closer.setDaemon(true);
        closer.start();
        join(closer, waitNanos);
    }

    @Override
    public TimeoutException describeStuck() {
        Thread stuck =
                threads.stream()
                        .filter(thread ->
                                thread.isAlive() && !thread.equals(Thread.currentThread()))
                        .findFirst()
                        .orElse(Objects.requireNonNull(closer));
        return describeStuck(stuck);
    }

    public static TimeoutException describeStuck(Thread stuck) {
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
