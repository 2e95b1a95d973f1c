package io.jangada.simtools;

import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Runs numbered tasks on a pool of threads. This is the only class of the simulator that starts
 * threads.
 */
final class ParallelTasks<T> implements AutoCloseable {
    private final ExecutorService pool;
    private final CompletionService<T> completions;
    private final Iterator<Callable<T>> unsubmitted;

    /** Runs {@code work} for each number from {@code first} to {@code last}, inclusive. */
    ParallelTasks(LongFunction<T> work, long first, long last, int threads) {
        pool =
                Executors.newFixedThreadPool(
                        threads, Thread.ofPlatform().name("worker-", 0).daemon().factory());
        completions = new ExecutorCompletionService<>(pool);
        unsubmitted =
                LongStream.rangeClosed(first, last)
                        .<Callable<T>>mapToObj(number -> () -> work.apply(number))
                        .iterator();
        for (int i = 0; i < threads; i++) {
            submitNext();
        }
    }

    /** Runs all tasks, and returns their results in the order of the tasks. */
    static <T> List<T> runAll(List<Supplier<T>> tasks, int threads) throws InterruptedException {
        TreeMap<Long, T> results = new TreeMap<>();
        LongFunction<Map<Long, T>> numbered = n -> Map.of(n, tasks.get((int) n).get());
        try (var workers = new ParallelTasks<>(numbered, 0, tasks.size() - 1, threads)) {
            while (results.size() < tasks.size()) {
                results.putAll(workers.next());
            }
        }
        return List.copyOf(results.values());
    }

    private void submitNext() {
        if (unsubmitted.hasNext()) {
            var _ = completions.submit(unsubmitted.next());
        }
    }

    /** Waits for the next result, in order of completion. */
    T next() throws InterruptedException {
        try {
            T result = completions.take().get();
            submitNext();
            return result;
        } catch (ExecutionException failed) {
            throw new IllegalStateException("a worker task failed", failed.getCause());
        }
    }

    @Override
    public void close() {
        pool.shutdown();
    }
}
