package io.jangada.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the concurrent calls of a fuzz test, and checks that each one ends without an internal
 * error and that their allocations are bounded. It counts the allocations of client and server,
 * since both run in this JVM.
 */
final class FuzzCallTracker {
    static final int TIMEOUT_SECONDS = 60;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int IN_FLIGHT_MAX = 32;
    private static final int FAULTS_SHOWN = 10;

    /** The allocation budget of one call, in addition to the budget for its size. */
    private static final long BYTES_PER_CALL = 2_000_000;

    private static final long BYTES_PER_BYTE = 100;

    private final Semaphore free = new Semaphore(IN_FLIGHT_MAX);
    // Written by the event loops that complete the calls.
    private final ConcurrentLinkedQueue<String> faults = new ConcurrentLinkedQueue<>();
    private final long allocatedAtStart = THREADS.getTotalThreadAllocatedBytes();
    private long calls;
    private long sentBytes;

    /** Waits until another call may be in flight, and counts it. */
    void callStarted(int bytes) throws InterruptedException {
        calls++;
        sentBytes += bytes;
        assertThat(free.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)).as("calls end").isTrue();
    }

    void callEnded() {
        free.release();
    }

    void recordFault(String what) {
        faults.add(what);
    }

    /** Waits for the last call, then checks the faults and the allocations. */
    void awaitAndVerify() throws InterruptedException {
        assertThat(free.tryAcquire(IN_FLIGHT_MAX, TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .as("all calls end")
                .isTrue();
        assertThat(List.copyOf(faults).stream().limit(FAULTS_SHOWN)).isEmpty();
        long allocated = THREADS.getTotalThreadAllocatedBytes() - allocatedAtStart;
        System.out.println(
                calls + " calls, " + sentBytes + " bytes sent, " + allocated + " allocated");
        assertThat(allocated).isLessThan(calls * BYTES_PER_CALL + sentBytes * BYTES_PER_BYTE);
    }
}
