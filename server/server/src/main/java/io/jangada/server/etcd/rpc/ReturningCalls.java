package io.jangada.server.etcd.rpc;

import io.jangada.frontend.call.CallContext;

import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Recognizes a call that is sent away and keeps coming back, because no other endpoint of its
 * client serves it. A client has no identity across connections, so this takes the same request
 * from the same address, which has waited for its connection each time. Thread-safe.
 */
public final class ReturningCalls {
    /** About a second of the Go client's attempts. Several keep a coincidence unlikely. */
    static final int ARRIVALS = 4;

    /** Beyond this many calls, the one that has stayed away longest is evicted. */
    static final int CALLS_MAX = 4096;

    /** Longer than gRPC's first backoff after a failed connection, and the delay of the next. */
    static final long ABSENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    /** The deadlines of one call's attempts differ by less, and its connections by more. */
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    record Id(InetAddress client, int requestHash) {}

    private record Arrivals(int count, long firstNanos, long lastNanos) {}

    private final int arrivals;
    private final LinkedHashMap<Id, Arrivals> calls = new LinkedHashMap<>();

    public ReturningCalls(int arrivals) {
        this.arrivals = arrivals;
    }

    /**
     * Counts an attempt of a call whose deadline, if it has one, tells it from calls that are
     * alike.
     *
     * @param request has the same hash code in each attempt of the call
     */
    public boolean onArrival(CallContext call, Object request, boolean awaitedConnection) {
        OptionalLong deadline = call.deadlineNanos();
        int hash = Objects.hash(request, deadline.orElse(0) / STEP_NANOS);
        return onArrival(
                new Id(call.clientAddress(), hash),
                awaitedConnection || deadline.isPresent(),
                System.nanoTime());
    }

    /**
     * Counts an attempt, and returns whether the call has come often enough in a row. Calls that
     * arrive together are not attempts of one call.
     */
    synchronized boolean onArrival(Id id, boolean awaitedConnection, long nowNanos) {
        Arrivals before = calls.remove(id);
        if (!awaitedConnection) {
            return false;
        }
        Arrivals now =
                before != null && nowNanos - before.lastNanos() <= ABSENCE_NANOS_MAX
                        ? new Arrivals(before.count() + 1, before.firstNanos(), nowNanos)
                        : new Arrivals(1, nowNanos, nowNanos);
        if (now.count() >= arrivals && nowNanos - now.firstNanos() >= STEP_NANOS) {
            return true;
        }
        if (calls.size() == CALLS_MAX) {
            var _ = calls.pollFirstEntry();
        }
        calls.put(id, now);
        return false;
    }
}
