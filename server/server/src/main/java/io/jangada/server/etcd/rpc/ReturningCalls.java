package io.jangada.server.etcd.rpc;

import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Recognizes a call that is sent away and keeps coming back, because no other endpoint of its
 * client serves it. A client has no identity across connections, so this takes the same request
 * from the same address, which has waited for its connection each time. Thread-safe.
 */
final class ReturningCalls {
    /** About a second of the Go client's attempts. Several keep a coincidence unlikely. */
    static final int ARRIVALS = 4;

    /** Beyond this many calls, the one that has stayed away longest is evicted. */
    static final int CALLS_MAX = 4096;

    /** Longer than gRPC's first backoff after a failed connection, and the delay of the next. */
    static final long ABSENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    record Id(InetAddress client, int requestHash) {}

    private record Arrivals(int count, long lastNanos) {}

    private final LinkedHashMap<Id, Arrivals> calls = new LinkedHashMap<>();

    /** Counts an attempt, and returns whether the call has come often enough in a row. */
    synchronized boolean onArrival(Id id, boolean awaitedConnection, long nowNanos) {
        Arrivals before = calls.remove(id);
        if (!awaitedConnection) {
            return false;
        }
        boolean inRow = before != null && nowNanos - before.lastNanos() <= ABSENCE_NANOS_MAX;
        int count = before != null && inRow ? before.count() + 1 : 1;
        if (count == ARRIVALS) {
            return true;
        }
        if (calls.size() == CALLS_MAX) {
            var _ = calls.pollFirstEntry();
        }
        calls.put(id, new Arrivals(count, nowNanos));
        return false;
    }
}
