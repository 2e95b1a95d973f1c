package io.jangada.node.internal.thread;

import java.time.Duration;
import java.util.function.IntFunction;

/**
 * The settings of threads that start on demand, and take turns in the order of the wake-ups.
 *
 * @param threadName gives the name of the n-th thread that the pool starts
 * @param parallelism the threads that work at once while none is stuck
 * @param threadsMax the limit that includes stuck threads
 * @param replacementsPerStuck the threads that may work in place of one that is stuck
 * @param checkNanos how often the pool looks for stuck threads while work waits
 * @param idleNanosMax the idle time after which a thread ends
 */
public record Pool(
        IntFunction<String> threadName,
        int parallelism,
        int threadsMax,
        int replacementsPerStuck,
        long checkNanos,
        long idleNanosMax) {
    /** Stalls are counted in checks, so that a pause of the whole process is none. */
    private static final long CHECK_NANOS = 10_000_000;

    private static final long ELASTIC_IDLE_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long CACHED_IDLE_NANOS = Duration.ofMinutes(1).toNanos();

    /** Keeps its threads, and replaces up to {@code replacementsMax} that are stuck. */
    static Pool fixed(String name, int parallelism, int replacementsMax) {
        int threadsMax = parallelism + replacementsMax;
        return new Pool(_ -> name, parallelism, threadsMax, 1, CHECK_NANOS, Long.MAX_VALUE);
    }

    /** Grows exponentially while threads are stuck, as tasks that block come in numbers. */
    public static Pool elastic(String name, int parallelism, int threadsMax, Duration check) {
        return new Pool(_ -> name, parallelism, threadsMax, 2, check.toNanos(), ELASTIC_IDLE_NANOS);
    }

    /** Starts a numbered thread whenever none is idle. */
    public static Pool cached(String prefix, int threadsMax) {
        return new Pool(n -> prefix + n, threadsMax, threadsMax, 1, CHECK_NANOS, CACHED_IDLE_NANOS);
    }
}
