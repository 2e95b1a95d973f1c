package io.jangada.bench.library;

import com.sun.management.OperatingSystemMXBean;

import io.jangada.bench.cluster.Polling;
import io.jangada.bench.report.LoadMeasurement;

import org.HdrHistogram.ConcurrentHistogram;
import org.jspecify.annotations.Nullable;

import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Keeps a fixed number of proposals in flight at the leader of a {@link LibraryCluster}: the thread
 * that completes one proposes the next. It runs inside the measured process, so its small cost is
 * part of both libraries' CPU time.
 */
final class LibraryLoad {
    static final int COMMAND_BYTES = 256;
    private static final long STRAGGLERS_SECONDS = 30;

    private final LibraryCluster cluster;
    private final byte[] random = new byte[COMMAND_BYTES];
    private final AtomicLong proposed = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong acknowledgedSum = new AtomicLong();
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();

    LibraryLoad(LibraryCluster cluster) {
        this.cluster = cluster;
        new Random(7).nextBytes(random);
    }

    /** Keeps {@code inFlight} proposals in flight for {@code seconds}; throws if one fails. */
    LoadMeasurement run(int inFlight, double seconds) throws InterruptedException {
        cluster.locateLeader();
        ConcurrentHistogram latencies = new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(1), 3);
        CountDownLatch running = new CountDownLatch(inFlight);
        long cpu = cpuNanos();
        long start = System.nanoTime();
        long end = start + (long) (seconds * 1e9);
        for (int i = 0; i < inFlight; i++) {
            new ProposalLoop(end, latencies, running).next();
        }
        if (!running.await((long) seconds + STRAGGLERS_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException(
                    "proposals did not complete within 30 s after the run ended");
        }
        String failed = failure.get();
        if (failed != null) {
            throw new IllegalStateException("a proposal failed: " + failed);
        }
        return LoadMeasurement.of(
                latencies, (System.nanoTime() - start) / 1e9, (cpuNanos() - cpu) / 1000);
    }

    /** Returns the user and system time of this process so far, including GC and JIT. */
    private static long cpuNanos() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
    }

    /**
     * Waits until every member has applied exactly the acknowledged commands, and returns their
     * number.
     */
    long verify() {
        LibraryCluster.AppliedTotals expected =
                new LibraryCluster.AppliedTotals(acknowledged.get(), acknowledgedSum.get());
        for (int i = 0; i < LibraryCluster.MEMBERS; i++) {
            int member = i;
            Polling.untilTrue(
                    "member %d did not apply %s".formatted(member + 1, expected),
                    () -> cluster.applied(member).equals(expected));
        }
        return expected.count();
    }

    /**
     * Has one proposal in flight at a time. The library's callbacks order the accesses to its
     * fields.
     */
    private final class ProposalLoop {
        private final long end;
        private final ConcurrentHistogram latencies;
        private final CountDownLatch running;
        private long number;
        private long sentNanos;

        private ProposalLoop(long end, ConcurrentHistogram latencies, CountDownLatch running) {
            this.end = end;
            this.latencies = latencies;
            this.running = running;
        }

        private void next() {
            sentNanos = System.nanoTime();
            if (sentNanos >= end || failure.get() != null) {
                running.countDown();
                return;
            }
            number = proposed.incrementAndGet();
            byte[] command = random.clone();
            ByteBuffer.wrap(command).putLong(0, number);
            cluster.propose(command, this::done);
        }

        private void done(@Nullable String failed) {
            if (failed != null) {
                failure.compareAndSet(null, failed);
                running.countDown();
                return;
            }
            latencies.recordValue(System.nanoTime() - sentNanos);
            acknowledged.incrementAndGet();
            acknowledgedSum.addAndGet(number);
            next();
        }
    }
}
