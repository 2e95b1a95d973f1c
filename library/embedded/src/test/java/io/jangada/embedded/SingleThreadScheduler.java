package io.jangada.embedded;

import io.jangada.embedded.internal.host.HostEnvironment;
import io.jangada.node.internal.runtime.Part;
import io.jangada.node.internal.thread.PartRunner;
import io.jangada.node.internal.thread.PartScheduler;
import io.jangada.node.internal.thread.WakeSignal;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Runs all parts and timers of any number of members on one thread, on a clock that the test moves.
 */
final class SingleThreadScheduler implements PartScheduler, HostEnvironment.Timer, AutoCloseable {
    private final AtomicLong nowNanos = new AtomicLong();
    private final List<ScheduledPart> parts = new CopyOnWriteArrayList<>();
    private final List<Delayed> tasks = new CopyOnWriteArrayList<>();
    private volatile boolean closed;
    final Thread thread = Thread.ofPlatform().daemon().start(this::run);

    private record Delayed(long dueNanos, FutureTask<?> task) {}

    @Override
    public long now() {
        return nowNanos.get();
    }

    void advance(Duration time) {
        nowNanos.addAndGet(time.toNanos());
        LockSupport.unpark(thread);
    }

    int partCount() {
        return parts.size();
    }

    @Override
    public Future<?> schedule(Runnable task, long delay, TimeUnit unit) {
        FutureTask<Boolean> future = new FutureTask<>(task, true);
        tasks.add(new Delayed(now() + unit.toNanos(delay), future));
        LockSupport.unpark(thread);
        return future;
    }

    @Override
    public PartRunner newRunner(
            String name,
            BiConsumer<String, Throwable> onFailure,
            @Nullable ScheduledExecutorService loop) {
        return new Runner();
    }

    private void run() {
        while (!closed) {
            boolean ran = false;
            for (ScheduledPart part : parts) {
                ran |= part.turnIfDue();
            }
            for (Delayed delayed : List.copyOf(tasks)) {
                if (delayed.dueNanos() <= now()) {
                    tasks.remove(delayed);
                    delayed.task().run();
                    ran = true;
                }
            }
            if (!ran) {
                LockSupport.park();
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }

    private final class ScheduledPart {
        private final Part part;
        private final WakeSignal signal;
        private final long idleNanosMax;
        private long dueNanos;

        ScheduledPart(Part part, WakeSignal signal, long idleNanosMax) {
            this.part = part;
            this.signal = signal;
            this.idleNanosMax = idleNanosMax;
        }

        synchronized boolean turnIfDue() {
            long startNanos = now();
            if (!parts.contains(this)
                    || (startNanos < dueNanos && signal.arm(() -> LockSupport.unpark(thread)))) {
                return false;
            }
            signal.clear();
            dueNanos = part.turn() ? startNanos : startNanos + part.patience(idleNanosMax);
            return true;
        }

        synchronized void stop() {
            parts.remove(this);
        }
    }

    private final class Runner implements PartRunner {
        private final List<ScheduledPart> own = new ArrayList<>();

        @Override
        public void start(String partName, Part part, WakeSignal signal, long idleNanosMax) {
            own.add(new ScheduledPart(part, signal, idleNanosMax));
            parts.add(own.getLast());
            LockSupport.unpark(thread);
        }

        @Override
        public Supplier<List<StackTraceElement>> stackOf(String partName) {
            return () -> List.of(thread.getStackTrace());
        }

        @Override
        public void stop(Thread waiting) {
            own.forEach(ScheduledPart::stop);
        }

        @Override
        public void runShutdown(Runnable shutdown, long waitNanos) {
            shutdown.run();
        }

        @Override
        public TimeoutException describeStuck() {
            throw new AssertionError("the shutdown has run to its end");
        }
    }
}
