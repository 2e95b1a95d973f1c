package io.jangada.standby.follow;

import io.jangada.node.internal.runtime.Agent;
import io.jangada.node.internal.runtime.Clock;
import io.jangada.standby.source.StandbyException;

import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/** The tasks and timers of one {@link Agent}, which run in its turns. */
final class TaskLoop {
    private static final int TASKS_PER_TURN_MAX = 256;

    private record Timer(long dueNanos, long sequence, Runnable task) implements Comparable<Timer> {
        @Override
        public int compareTo(Timer other) {
            return Long.signum(
                    dueNanos == other.dueNanos
                            ? sequence - other.sequence
                            : dueNanos - other.dueNanos);
        }
    }

    private final Clock clock;
    private final Runnable wake;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Queue<Timer> timers = new PriorityQueue<>();
    private long nextSequence;

    TaskLoop(Clock clock, Runnable wake) {
        this.clock = clock;
        this.wake = wake;
    }

    /** Any thread may call this. */
    void execute(Runnable task) {
        tasks.add(task);
        wake.run();
    }

    /**
     * Starts a request on the loop. It fails only with a {@link StandbyException}. Any thread may
     * call this.
     */
    <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> request) {
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(Supplier::get, this::execute)
                .exceptionallyCompose(
                        thrown -> CompletableFuture.failedFuture(StandbyException.of(thrown)));
    }

    void schedule(long delayNanos, Runnable task) {
        timers.add(new Timer(clock.now() + delayNanos, nextSequence++, task));
    }

    /** Returns whether tasks are left. */
    boolean runSome() {
        while (!timers.isEmpty() && clock.now() - timers.element().dueNanos >= 0) {
            tasks.add(timers.remove().task);
        }
        for (int done = 0; done < TASKS_PER_TURN_MAX && !tasks.isEmpty(); done++) {
            tasks.remove().run();
        }
        return !tasks.isEmpty();
    }

    long patience(long usual) {
        return timers.isEmpty()
                ? usual
                : Math.clamp(timers.element().dueNanos - clock.now(), 0, usual);
    }
}
