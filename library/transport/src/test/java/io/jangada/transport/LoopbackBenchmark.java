package io.jangada.transport;

import io.jangada.node.Frame;
import io.jangada.node.Transport;
import io.jangada.raft.ServerId;
import io.jangada.testing.FreePorts;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Benchmarks two transports in one process over loopback, with a flood of small frames, small
 * batches that are awaited, and single frames. CPU time covers both ends, and is more reliable than
 * throughput on a busy machine.
 */
final class LoopbackBenchmark implements Transport.Receiver {
    private static final int FRAMES = 1_000_000;
    private static final int BATCHES = 20_000;
    private static final int FRAMES_PER_BATCH = 8;

    private final AtomicLong frames = new AtomicLong();
    private final AtomicLong deliveries = new AtomicLong();
    private final Thread waiter = Thread.currentThread();
    private volatile long awaited = Long.MAX_VALUE;
    private final Frame heartbeat = TestTransport.heartbeat(1);

    public static void main(String[] arguments) throws IOException {
        PrintStream out = System.out;
        int portA = FreePorts.free();
        int portB = FreePorts.free();
        TransportSettings settingsB = TestTransport.settings(2, portB, 1, portA);
        LoopbackBenchmark load = new LoopbackBenchmark();
        try (TestTransport a =
                        new TestTransport(TestTransport.settings(1, portA, 2, portB)).start();
                GrpcTransport b = new GrpcTransport(settingsB, new TestTransport(settingsB))) {
            b.start(load);
            a.awaitConnected();
            for (int round = 0; round < 4; round++) {
                load.report(out, "flood", FRAMES, () -> load.flood(a));
                load.report(out, "batches", BATCHES * FRAMES_PER_BATCH, () -> load.batches(a, out));
                load.report(out, "single", BATCHES, () -> load.single(a, out));
            }
        }
    }

    private void report(PrintStream out, String what, int count, Runnable work) {
        awaited = Long.MAX_VALUE;
        frames.set(0);
        deliveries.set(0);
        long cpu = cpuNanos();
        long start = System.nanoTime();
        work.run();
        out.printf(
                "%s: %,d frames/s, %,d ns of CPU per frame, %.1f frames per delivery%n",
                what,
                count * TimeUnit.SECONDS.toNanos(1) / (System.nanoTime() - start),
                (cpuNanos() - cpu) / count,
                (double) count / deliveries.get());
    }

    private static long cpuNanos() {
        return ((com.sun.management.OperatingSystemMXBean)
                        ManagementFactory.getOperatingSystemMXBean())
                .getProcessCpuTime();
    }

    private void flood(TestTransport a) {
        for (int i = 1; i <= FRAMES; i++) {
            Frame append = TestTransport.append(i, 100);
            while (!a.transport.send(TestTransport.id(2), append)) {
                a.transport.flush();
                LockSupport.parkNanos(50_000);
            }
            if (i % FRAMES_PER_BATCH == 0) {
                a.transport.flush();
            }
        }
        awaitFrames(FRAMES);
    }

    private void batches(TestTransport a, PrintStream out) {
        long[] nanos = new long[BATCHES];
        for (int batch = 0; batch < BATCHES; batch++) {
            long start = System.nanoTime();
            for (int i = 1; i <= FRAMES_PER_BATCH; i++) {
                a.transport.send(TestTransport.id(2), TestTransport.append(i, 100));
            }
            a.transport.flush();
            awaitFrames((batch + 1L) * FRAMES_PER_BATCH);
            nanos[batch] = System.nanoTime() - start;
        }
        latency(out, nanos);
    }

    private void single(TestTransport a, PrintStream out) {
        long[] nanos = new long[BATCHES];
        for (int batch = 0; batch < BATCHES; batch++) {
            long start = System.nanoTime();
            a.transport.send(TestTransport.id(2), heartbeat);
            a.transport.flush();
            awaitFrames(batch + 1);
            nanos[batch] = System.nanoTime() - start;
        }
        latency(out, nanos);
    }

    private static void latency(PrintStream out, long[] nanos) {
        Arrays.sort(nanos);
        out.printf(
                "p50 %d us, p99 %d us; ",
                nanos[nanos.length / 2] / 1000, nanos[nanos.length * 99 / 100] / 1000);
    }

    private void awaitFrames(long count) {
        awaited = count;
        while (frames.get() < count) {
            LockSupport.park(this);
        }
    }

    @Override
    public int receive(ServerId from, List<Frame> batch) {
        deliveries.incrementAndGet();
        if (frames.addAndGet(batch.size()) >= awaited) {
            LockSupport.unpark(waiter);
        }
        return 0;
    }

    @Override
    public void lost(ServerId peer) {
        throw new IllegalStateException("a connection broke");
    }
}
