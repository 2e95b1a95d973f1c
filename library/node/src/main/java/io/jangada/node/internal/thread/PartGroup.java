package io.jangada.node.internal.thread;

import io.jangada.node.internal.runtime.Part;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The parts of one member on a {@link Scheduler}. */
final class PartGroup implements PartRunner {
    private final String memberId;
    private final BiConsumer<String, Throwable> onFailure;
    private final Function<PlacedPart.Spec, PlacedPart> placer;

    /** The parts with their own tasks on an event loop. They stop before the others. */
    private final List<EventLoopPart> onLoop = new CopyOnWriteArrayList<>();

    private final List<PlacedPart> others = new CopyOnWriteArrayList<>();
    private Runnable failureSignal = () -> {};

    /** Closing may wait for the state machine, so it gets a thread of its own. */
    private @Nullable Thread closer;

    PartGroup(
            String memberId,
            BiConsumer<String, Throwable> onFailure,
            Function<PlacedPart.Spec, PlacedPart> placer) {
        this.memberId = memberId;
        this.onFailure = onFailure;
        this.placer = placer;
    }

    @Override
    public void start(String partName, Part part, WakeSignal signal, long idleNanosMax) {
        add(partName, part, signal, idleNanosMax, false);
    }

    @Override
    public void startNonBlocking(String partName, Part part, WakeSignal signal, long idleNanosMax) {
        add(partName, part, signal, idleNanosMax, true);
    }

    private void add(
            String partName, Part part, WakeSignal signal, long idleNanosMax, boolean nonBlocking) {
        String threadName = Threads.name(partName, memberId);
        PlacedPart placed =
                placer.apply(
                        new PlacedPart.Spec(
                                partName,
                                threadName,
                                part,
                                signal,
                                idleNanosMax,
                                nonBlocking,
                                cause -> report(threadName, cause),
                                failureSignal));
        if (placed instanceof EventLoopPart own) {
            onLoop.add(own);
        } else {
            others.add(placed);
        }
        placed.start();
    }

    private void report(String threadName, Throwable cause) {
        String why = cause instanceof OutOfMemoryError ? "out of memory" : cause.toString();
        // The first use of "+" would link a call site, which needs far more memory.
        onFailure.accept(threadName.concat(" failed: ").concat(why), cause);
    }

    private Stream<PlacedPart> parts() {
        return Stream.concat(onLoop.stream(), others.stream());
    }

    @Override
    public boolean isInTurn() {
        return parts().anyMatch(PlacedPart::isCallerOnLoop);
    }

    @Override
    public void setFailureSignal(Runnable signal) {
        failureSignal = signal;
    }

    @Override
    public void reportFailures() {
        try {
            for (EventLoopPart part : onLoop) {
                part.reportFailure();
            }
        } catch (OutOfMemoryError ignored) {
            failureSignal.run(); // The next call tries again.
        }
    }

    @Override
    public Supplier<List<StackTraceElement>> stackOf(String partName) {
        PlacedPart part =
                parts().filter(each -> each.spec().name().equals(partName))
                        .findFirst()
                        .orElseThrow();
        return () -> {
            Thread thread = part.occupiedThread();
            return thread == null ? List.of() : List.of(thread.getStackTrace());
        };
    }

    @Override
    public void stop(Thread waiting) {
        stop(onLoop, waiting);
        stop(others, waiting);
    }

    private static void stop(List<? extends PlacedPart> parts, Thread waiting) {
        parts.forEach(PlacedPart::startNoMoreTurns);
        parts.forEach(part -> part.awaitTurn(waiting));
    }

    @Override
    public void runShutdown(Runnable shutdown, long waitNanos) {
        Thread thread = Threads.newOwn(Threads.name("close", memberId), shutdown);
        closer = thread;
        thread.start();
        Threads.join(thread, waitNanos);
    }

    @Override
    public TimeoutException describeStuck() {
        for (PlacedPart part : parts().toList()) {
            Thread thread = part.occupiedThread();
            if (thread != null && !thread.equals(Thread.currentThread())) {
                return Threads.describeStuck(thread);
            }
        }
        return Threads.describeStuck(Objects.requireNonNull(closer));
    }
}
