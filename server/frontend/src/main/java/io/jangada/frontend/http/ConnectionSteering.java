package io.jangada.frontend.http;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Makes gRPC clients prefer their other endpoints while this server cannot serve them. They use a
 * connection only once the server's SETTINGS have arrived, so new HTTP/2 connections get those
 * late. A client that has no other endpoint still gets through. Thread-safe.
 */
public final class ConnectionSteering {
    /** For a server that always serves. */
    public static final ConnectionSteering NONE = new ConnectionSteering(() -> false, () -> false);

    /** Well below the timeouts of a Kubernetes probe (1 s) and of etcdctl's dial (2 s). */
    static final long DELAY_MILLIS = 250;

    static final int RECONNECTS_MAX = 1024;

    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private record Reconnect(InetAddress from, long deadlineNanos) {}

    private final BooleanSupplier active;
    private final BooleanSupplier starting;
    private final ArrayDeque<Reconnect> expected = new ArrayDeque<>();

    /**
     * @param active whether clients should use another server now
     * @param starting whether new connections wait without a limit of their own, because the server
     *     will soon serve; it must become false for good within seconds
     */
    public ConnectionSteering(BooleanSupplier active, BooleanSupplier starting) {
        this.active = active;
        this.starting = starting;
    }

    boolean isStarting() {
        return starting.getAsBoolean();
    }

    boolean isActive() {
        return isStarting() || active.getAsBoolean();
    }

    /**
     * Fails one reconnect, because gRPC's {@code pick_first} moves on only after such a failure.
     */
    synchronized void failNextConnection(InetAddress from, long nowNanos) {
        if (expected.size() == RECONNECTS_MAX) {
            expected.removeFirst();
        }
        expected.add(new Reconnect(from, nowNanos + RECONNECT_NANOS));
    }

    /** Returns true once for each recent {@link #failNextConnection} with this address. */
    synchronized boolean takeFailure(InetAddress from, long nowNanos) {
        expected.removeIf(reconnect -> nowNanos - reconnect.deadlineNanos() >= 0);
        for (Iterator<Reconnect> each = expected.iterator(); each.hasNext(); ) {
            if (each.next().from().equals(from)) {
                each.remove();
                return true;
            }
        }
        return false;
    }
}
