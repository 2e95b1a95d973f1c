package io.jangada.node.internal.thread;

import io.jangada.node.Part;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Runs a member's non-blocking parts on an event loop, and each other part on its own thread. */
public final class EventLoopRunner implements PartRunner {
    private record Started(String name, EventLoopPart part) {}

    private final String memberId;
    private final BiConsumer<String, Throwable> onFailure;
    private final ScheduledExecutorService loop;
    private final PartThreads threads;
    private final List<Started> onLoop = new CopyOnWriteArrayList<>();
    private Runnable failureSignal = () -> {};

    public EventLoopRunner(
            String memberId,
            BiConsumer<String, Throwable> onFailure,
            ScheduledExecutorService loop) {
        this.memberId = memberId;
        this.onFailure = onFailure;
        this.loop = loop;
        this.threads = new PartThreads(memberId, onFailure);
    }

    @Override
    public void start(String partName, Part part, WakeSignal signal, long idleNanosMax) {
        threads.start(partName, part, signal, idleNanosMax);
    }

    @Override
    public void startNonBlocking(String partName, Part part, WakeSignal signal, long idleNanosMax) {
        EventLoopPart started = new EventLoopPart(loop, part, signal, idleNanosMax, failureSignal);
        onLoop.add(new Started(PartThreads.threadName(partName, memberId), started));
        started.wake();
    }

    @Override
    public boolean isInTurn() {
        return onLoop.stream()
                .anyMatch(each -> Thread.currentThread().equals(each.part.turningThread()));
    }

    @Override
    public void setFailureSignal(Runnable signal) {
        failureSignal = signal;
    }

    @Override
    public void reportFailures() {
        try {
            for (Started each : onLoop) {
                each.part.reportFailure(cause ->
                        onFailure.accept(PartThreads.describeFailure(each.name, cause), cause));
            }
        } catch (OutOfMemoryError ignored) {
            failureSignal.run(); // The next call tries again.
        }
    }

    @Override
    public Supplier<List<StackTraceElement>> stackOf(String partName) {
        return threads.stackOf(partName);
    }

    @Override
    public void stop(Thread waiting) {
        onLoop.forEach(each -> each.part.stop(waiting));
        threads.stop(waiting);
    }

    @Override
    public void runShutdown(Runnable shutdown, long waitNanos) {
        threads.runShutdown(shutdown, waitNanos);
    }

    @Override
    public TimeoutException describeStuck() {
        for (Started each : onLoop) {
            Thread turning = each.part.turningThread();
            if (turning != null && !turning.equals(Thread.currentThread())) {
                return PartThreads.describeStuck(turning);
            }
        }
        return threads.describeStuck();
    }
}
