package io.jangada.simtools.hosts;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** An event loop of one process. The transport schedules its delays through the host's timer. */
final class SimLoop extends AbstractExecutorService implements ScheduledExecutorService {
    private final SimProcess process;
    private final HostWorld world;

    /** A task, which can be cancelled until it begins. */
    private final class Task extends CompletableFuture<Boolean> {
        @Override
        public Boolean get() {
            process.await(this);
            return join();
        }
    }

    SimLoop(SimProcess process, HostWorld world) {
        this.process = process;
        this.world = world;
    }

    @Override
    public void execute(Runnable task) {
        after(0, task);
    }

    void after(long delayNanos, Runnable task) {
        world.run.after(delayNanos, () -> run(task));
    }

    Future<?> submitAfter(long delayNanos, Runnable action) {
        Task task = new Task();
        after(
                delayNanos,
                () -> {
                    if (task.complete(true)) {
                        action.run();
                    }
                });
        return task;
    }

    private void run(Runnable task) {
        if (!process.isAlive() || process.holdIfStalled(this, () -> execute(task))) {
            return;
        }
        SimLoop outer = world.currentLoop;
        world.currentLoop = this;
        try {
            task.run();
        } catch (RuntimeException thrown) {
            process.onUncaught(thrown);
        } finally {
            world.currentLoop = outer;
        }
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        throw unsupported();
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        throw unsupported();
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(
            Runnable task, long delay, long period, TimeUnit unit) {
        throw unsupported();
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(
            Runnable task, long delay, long pause, TimeUnit unit) {
        throw unsupported();
    }

    @Override
    public void shutdown() {
        throw unsupported();
    }

    @Override
    public List<Runnable> shutdownNow() {
        throw unsupported();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        throw unsupported();
    }

    @Override
    public boolean isShutdown() {
        return !process.isAlive();
    }

    @Override
    public boolean isTerminated() {
        return isShutdown();
    }

    private static UnsupportedOperationException unsupported() {
        return new UnsupportedOperationException(
                "a group must neither time nor end its host's loops");
    }
}
