package io.jangada.simtools.hosts;

import io.jangada.node.internal.runtime.Part;
import io.jangada.node.internal.thread.PartRunner;
import io.jangada.node.internal.thread.WakeSignal;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Gives the parts of one member their turns. It never polls, so a lost wake-up stalls the member.
 */
final class SimPartRunner implements PartRunner {
    /** A turn with work takes this long. */
    private static final long TURN_NANOS = 20_000;

    private static final long SLEEP_NANOS_MAX = TimeUnit.DAYS.toNanos(1);

    private final SimProcess process;
    private final BiConsumer<String, Throwable> onFailure;
    private boolean stopped;

    SimPartRunner(SimProcess process, BiConsumer<String, Throwable> onFailure) {
        this.process = process;
        this.onFailure = onFailure;
    }

    @Override
    public void start(String partName, Part part, WakeSignal signal, long idleNanosMax) {
        new RunningPart(process.workerLoop, partName, part, signal, idleNanosMax).runAfter(0);
    }

    @Override
    public void startNonBlocking(String partName, Part part, WakeSignal signal, long idleNanosMax) {
        new RunningPart(process.raftLoop, partName, part, signal, idleNanosMax).runAfter(0);
    }

    private final class RunningPart {
        private final SimLoop loop;
        private final String name;
        private final Part part;
        private final WakeSignal signal;
        private final long idleNanosMax;

        /** Only the turn that was scheduled last runs. */
        private long scheduled;

        RunningPart(SimLoop loop, String name, Part part, WakeSignal signal, long idleNanosMax) {
            this.loop = loop;
            this.name = name;
            this.part = part;
            this.signal = signal;
            this.idleNanosMax = idleNanosMax;
        }

        void runAfter(long delayNanos) {
            long ticket = ++scheduled;
            if (delayNanos < SLEEP_NANOS_MAX) {
                loop.after(
                        delayNanos,
                        () -> {
                            if (ticket == scheduled && !stopped) {
                                turn();
                            }
                        });
            }
        }

        private void turn() {
            signal.clear();
            try {
                if (part.turn() || !signal.arm(() -> runAfter(TURN_NANOS))) {
                    runAfter(TURN_NANOS);
                } else {
                    runAfter(Math.max(TURN_NANOS, part.patience(idleNanosMax)));
                }
            } catch (RuntimeException thrown) {
                process.onUncaught(thrown);
                onFailure.accept("the part " + name + " has failed", thrown);
            }
        }
    }

    @Override
    public Supplier<List<StackTraceElement>> stackOf(String partName) {
        return List::of;
    }

    @Override
    public void stop(Thread waiting) {
        stopped = true;
    }

    @Override
    public void runShutdown(Runnable shutdown, long waitNanos) {
        shutdown.run();
    }

    @Override
    public TimeoutException describeStuck() {
        return new TimeoutException("a simulated shutdown has not ended");
    }
}
