package io.jangada.bench.scenario;

import io.jangada.bench.cluster.ExternalCommands;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The control of {@link OverloadBench}: a thread that repeats a fixed computation on the members'
 * CPU while they are measured. It counts its own CPU time, so its speed follows the machine's and
 * does not depend on how busy the members are.
 */
final class CpuControl implements AutoCloseable {
    private static final long PAUSE_MILLIS = 50;
    private static final int STEPS = 100_000;
    private static final int STEAL_FIELD = 8;

    /** The unit of /proc/stat. */
    private static final long TICK_NANOS = 10_000_000;

    /**
     * The totals at one moment.
     *
     * @param stolenNanos the time for which a hypervisor ran something else on the CPU
     */
    record Reading(long computations, long cpuNanos, long stolenNanos, long wallNanos) {
        /** Returns the computations per second that the whole CPU could have done since then. */
        double speedSince(Reading start) {
            double stolen =
                    (double) (stolenNanos - start.stolenNanos) / (wallNanos - start.wallNanos);
            return (1 - stolen)
                    * 1e9
                    * (computations - start.computations)
                    / (cpuNanos - start.cpuNanos);
        }
    }

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final ThreadMXBean clock = ManagementFactory.getThreadMXBean();
    private final String cpu;

    /** Small, so that what the members leave in the caches hardly matters. */
    private final int[] table = new int[1024];

    private int state = 1;
    private long computations;
    private long cpuNanos;

    CpuControl(String cpu) throws IOException {
        this.cpu = cpu;
        var pinned =
                thread.submit(() -> {
                    Path self = Files.readSymbolicLink(Path.of("/proc/thread-self"));
                    return ExternalCommands.run(
                            List.of("taskset", "-pc", cpu, "" + self.getFileName()));
                });
        try {
            pinned.get();
        } catch (ExecutionException | InterruptedException failed) {
            close();
            throw new IOException("cannot run the control on CPU " + cpu + ": " + failed, failed);
        }
        var _ =
                thread.scheduleWithFixedDelay(
                        this::compute, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Mixes arithmetic, loads, stores and unpredictable branches, as ordinary code does. */
    private synchronized void compute() {
        long start = clock.getCurrentThreadCpuTime();
        int random = state;
        for (int i = 0; i < STEPS; i++) {
            random ^= random << 13;
            random ^= random >>> 17;
            random ^= random << 5;
            int slot = random & (table.length - 1);
            if (table[slot] < random) {
                table[slot] += table[i & (table.length - 1)] * 31 + random;
            } else {
                table[(slot * 7) & (table.length - 1)] ^= random;
            }
        }
        state = random;
        cpuNanos += clock.getCurrentThreadCpuTime() - start;
        computations++;
    }

    synchronized Reading read() {
        try {
            String line =
                    Files.readAllLines(Path.of("/proc/stat")).stream()
                            .filter(each -> each.startsWith("cpu" + cpu + " "))
                            .findFirst()
                            .orElseThrow();
            long stolenTicks = Long.parseLong(line.split(" +", -1)[STEAL_FIELD]);
            return new Reading(computations, cpuNanos, stolenTicks * TICK_NANOS, System.nanoTime());
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
