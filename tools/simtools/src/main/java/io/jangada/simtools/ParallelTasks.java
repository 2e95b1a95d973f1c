package io.jangada.simtools;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Runs numbered tasks on several threads. This is the only class of the simulator that starts
 * threads: an atomic counter hands out the numbers and a queue returns the results.
 */
final class ParallelTasks<T> implements AutoCloseable {
    private record Completion<T>(@Nullable T result, @Nullable Throwable thrown) {}

    private final LongFunction<T> work;
    private final AtomicLong next;
    private final long last;
    private final BlockingQueue<Completion<T>> completions = new LinkedBlockingQueue<>();
    private final AtomicBoolean stopped = new AtomicBoolean();

    /**
     * Starts {@code threads} threads that run {@code work} for each number from {@code first} to
     * {@code last}, inclusive.
     */
    ParallelTasks(LongFunction<T> work, long first, long last, int threads) {
        this.work = work;
        this.next = new AtomicLong(first);
        this.last = last;
        for (int i = 0; i < threads; i++) {
            Thread thread = new Thread(this::work, "worker-" + i);
            thread.setDaemon(true);
            thread.start();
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

    private void work() {
        for (long number = next.getAndIncrement();
                number <= last && !stopped.get();
                number = next.getAndIncrement()) {
            try {
                completions.add(new Completion<>(work.apply(number), null));
            } catch (RuntimeException | Error thrown) {
                completions.add(new Completion<>(null, thrown));
            }
        }
    }

    /**
     * Waits for the next result, in order of completion. If its task threw, throws with that as the
     * cause.
     */
    T next() throws InterruptedException {
        Completion<T> ended = completions.take();
        if (ended.result == null) {
            throw new IllegalStateException("a worker task failed", ended.thrown);
        }
        return ended.result;
    }

    @Override
    public void close() {
        stopped.set(true);
    }
}
