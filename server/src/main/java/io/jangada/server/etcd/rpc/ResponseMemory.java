package io.jangada.server.etcd.rpc;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.server.etcd.state.ResultSizeLimits;
import io.jangada.server.memory.HeapPool;
import io.jangada.server.memory.HeapPool.Use;
import io.jangada.server.memory.MemoryBudget;
import io.jangada.server.metrics.PrometheusWriter;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The memory of all responses that clients have not read yet. Each call holds its part in a {@link
 * ResponseReservation}. Thread-safe.
 *
 * <p>An eighth is kept for small responses, so that large ones do not hold up a get. Another is
 * kept for the short responses of writes that are already applied. Any response may use the rest.
 */
public final class ResponseMemory {
    /** What a reservation may have to count as small. */
    static final long SMALL_BYTES_MAX = 16 << 10;

    /** The stream, the call and its interceptors. */
    private static final long CALL_BYTES = 1024;

    /** A response exists as a protobuf object and in a socket's buffer. */
    private static final int PROTOBUF_COPIES = 2;

    /** Both copies of a JSON response have base64. */
    private static final int JSON_COPIES = 3;

    /** As many as the calls that admission control allows. */
    private static final int WAITERS_MAX = 16_384;

    /** How many waiters that do not fit a smaller one may pass. */
    private static final int PASSED_WAITERS_MAX = 32;

    /**
     * @param waitMax how long a response waits for memory
     * @param stallUnderPressure how long a client may read nothing while other responses lack
     *     memory; below {@code waitMax}, so that those are still served
     * @param stallMax how long a client may read nothing of a streamed response
     */
    public record Timeouts(Duration waitMax, Duration stallUnderPressure, Duration stallMax) {
        public static final Timeouts DEFAULT =
                new Timeouts(Duration.ofSeconds(7), Duration.ofSeconds(5), Duration.ofMinutes(1));
    }

    /** One part of the memory. */
    static final class Pool {
        private final long bytesMax;
        private final AtomicLong used = new AtomicLong();

        /** What the member's other uses of the heap leave. */
        private final LongSupplier sharedFreeBytes;

        private Pool(long bytesMax, LongSupplier sharedFreeBytes) {
            this.bytesMax = bytesMax;
            this.sharedFreeBytes = sharedFreeBytes;
        }

        boolean tryAdd(long bytes) {
            long before;
            do {
                before = used.get();
                if (bytes > 0
                        && (before + bytes > bytesMax || bytes > sharedFreeBytes.getAsLong())) {
                    return false;
                }
            } while (!used.compareAndSet(before, before + bytes));
            return true;
        }

        void add(long bytes) {
            used.addAndGet(bytes);
        }

        boolean isHalfFull() {
            return used.get() > bytesMax / 2;
        }
    }

    final Pool small;
    final Pool general;
    final Timeouts timeouts;

    private final long bytesMax;
    private final String advice;

    /** In the order of arrival. Guarded by itself. */
    private final Set<ResponseReservation> waiters = new LinkedHashSet<>();

    private volatile boolean hasWaiters;
    private volatile long pressureEndNanos = System.nanoTime();

    /**
     * @param advice how the operator gets more memory, for error messages
     */
    public ResponseMemory(long bytesMax, Timeouts timeouts, String advice) {
        this(bytesMax, timeouts, advice, () -> Long.MAX_VALUE);
    }

    private ResponseMemory(
            long bytesMax, Timeouts timeouts, String advice, LongSupplier sharedFreeBytes) {
        this.bytesMax = bytesMax;
        this.timeouts = timeouts;
        this.advice = advice;
        this.small = new Pool(bytesMax / 8, () -> Long.MAX_VALUE);
        this.general = new Pool(ResultSizeLimits.oneResponseBytesMax(bytesMax), sharedFreeBytes);
    }

    /** All but the small responses also draw on {@code heap}. */
    static ResponseMemory of(MemoryBudget budget, HeapPool heap) {
        ResponseMemory memory =
                new ResponseMemory(
                        ResultSizeLimits.responseBytesMax(budget),
                        Timeouts.DEFAULT,
                        budget.advice(),
                        () -> heap.freeBytes(Use.RESPONSES));
        heap.track(Use.RESPONSES, memory.general.used::get);
        return memory;
    }

    /** Returns the memory of a response that is sent as a whole, from its size in protobuf. */
    public static long costOfWhole(CallContext call, long messageBytes) {
        return CALL_BYTES + messageBytes * (call.isJson() ? JSON_COPIES : PROTOBUF_COPIES);
    }

    /** Returns an empty reservation, which is released when {@code call} ends. */
    public ResponseReservation newReservation(CallContext call) {
        ResponseReservation reservation = new ResponseReservation(this, call);
        call.whenEnded(reservation::close);
        return reservation;
    }

    /** The most that one reservation holds. A larger demand counts as this much. */
    public long reservationBytesMax() {
        return general.bytesMax;
    }

    /** Returns what a new reservation can get at once. */
    public long freeBytes() {
        return Math.clamp(
                general.bytesMax - general.used.get(), 0, general.sharedFreeBytes.getAsLong());
    }

    public long reservedBytes() {
        return small.used.get() + general.used.get();
    }

    /** Returns whether there is room for the short response of another write. */
    public boolean admitsWrite() {
        boolean room = reservedBytes() < bytesMax;
        if (!room) {
            recordRefusal();
        }
        return room;
    }

    /** How the operator gets more memory, as the last clause of an error message. */
    public String advice() {
        return advice;
    }

    /** Returns the error for a request that had no effect, and may succeed later. */
    public StatusRuntimeException exhausted() {
        return Status.RESOURCE_EXHAUSTED
                .withDescription(
                        ("etcdserver: too many requests: responses that clients have not read yet"
                             + " take what this member's leases, watchers and requests leave of its"
                             + " %d bytes for responses; retry, or %s")
                                .formatted(bytesMax, advice))
                .asRuntimeException();
    }

    /** Writes the metrics to {@code out}. */
    public void write(PrometheusWriter out) {
        out.gauge(
                "jangada_response_memory_bytes",
                "Memory of the responses that clients have not read yet.",
                reservedBytes());
        out.gauge(
                "jangada_response_memory_max_bytes",
                "Limit on the memory of the responses that clients have not read yet.",
                bytesMax);
    }

    /** Whether a response lacks memory now, or has just lacked it. */
    boolean isUnderPressure() {
        return hasWaiters || System.nanoTime() - pressureEndNanos < 0;
    }

    void recordRefusal() {
        pressureEndNanos = System.nanoTime() + timeouts.stallUnderPressure().toNanos();
    }

    /** Returns false if too many wait already. */
    boolean addWaiter(ResponseReservation waiter) {
        synchronized (waiters) {
            if (waiters.size() >= WAITERS_MAX) {
                return false;
            }
            hasWaiters = true;
            return waiters.add(waiter);
        }
    }

    /** Returns false if {@code waiter} no longer waits. */
    boolean removeWaiter(ResponseReservation waiter) {
        synchronized (waiters) {
            boolean removed = waiters.remove(waiter);
            hasWaiters = !waiters.isEmpty();
            return removed;
        }
    }

    /** Gives free memory to waiting responses. The caller must not hold a reservation's lock. */
    void serveWaiters() {
        if (!hasWaiters) {
            return;
        }
        List<ResponseReservation> served = new ArrayList<>();
        synchronized (waiters) {
            int passed = 0;
            Iterator<ResponseReservation> each = waiters.iterator();
            while (passed < PASSED_WAITERS_MAX && each.hasNext()) {
                ResponseReservation waiter = each.next();
                if (waiter.tryTakeAwaited()) {
                    each.remove();
                    served.add(waiter);
                } else {
                    passed++;
                }
            }
            hasWaiters = !waiters.isEmpty();
        }
        served.forEach(waiter -> waiter.endWait(true));
    }
}
