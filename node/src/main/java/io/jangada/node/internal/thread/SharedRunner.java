package io.jangada.node.internal.thread;

import io.jangada.node.Part;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** The parts of one member on a {@link SharedScheduler}. */
final class SharedRunner implements PartRunner {
    private final String memberId;
    private final BiConsumer<String, Throwable> onFailure;
    private final Function<String, RunQueue> queueByName;
    private final RunQueue nonBlocking;
    private final TimerQueue timers;
    private final List<ScheduledPart> parts = new CopyOnWriteArrayList<>();

    /** Closing may wait for the state machine, so it gets a thread of its own. */
    private final PartThreads closer;

    SharedRunner(
            String memberId,
            BiConsumer<String, Throwable> onFailure,
            Function<String, RunQueue> queueByName,
            RunQueue nonBlocking,
            TimerQueue timers) {
        this.memberId = memberId;
        this.onFailure = onFailure;
        this.queueByName = queueByName;
        this.nonBlocking = nonBlocking;
        this.timers = timers;
        this.closer = new PartThreads(memberId, onFailure);
    }

    @Override
    public void start(String partName, Part part, WakeSignal signal, long idleNanosMax) {
        schedule(
                new ScheduledPart.Spec(partName, part, signal, idleNanosMax, false),
                queueByName.apply(partName));
    }

    @Override
    public void startNonBlocking(String partName, Part part, WakeSignal signal, long idleNanosMax) {
        schedule(new ScheduledPart.Spec(partName, part, signal, idleNanosMax, true), nonBlocking);
    }

    private void schedule(ScheduledPart.Spec spec, RunQueue queue) {
        ScheduledPart part = new ScheduledPart(spec, queue, timers, this::report);
        parts.add(part);
        part.wake();
    }

    private void report(String partName, Throwable cause) {
        String name = PartThreads.threadName(partName, memberId);
        onFailure.accept(PartThreads.describeFailure(name, cause), cause);
    }

    @Override
    public boolean isInTurn() {
        return nonBlocking instanceof EventLoopQueue loop && loop.isInPass();
    }

    @Override
    public Supplier<List<StackTraceElement>> stackOf(String partName) {
        ScheduledPart part =
                parts.stream()
                        .filter(each -> each.name().equals(partName))
                        .findFirst()
                        .orElseThrow();
        return () -> {
            Thread turning = part.turningThread();
            return turning == null ? List.of() : List.of(turning.getStackTrace());
        };
    }

    @Override
    public void stop(Thread waiting) {
        parts.forEach(ScheduledPart::startNoMoreTurns);
        parts.forEach(part -> part.awaitTurn(waiting));
    }

    @Override
    public void runShutdown(Runnable shutdown, long waitNanos) {
        closer.runShutdown(shutdown, waitNanos);
    }

    @Override
    public TimeoutException describeStuck() {
        for (ScheduledPart part : parts) {
            Thread turning = part.turningThread();
            if (turning != null && !turning.equals(Thread.currentThread())) {
                return PartThreads.describeStuck(turning);
            }
        }
        return closer.describeStuck();
    }
}
