package io.jangada.server.http;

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

    /** How long a redirected client is kept away, and so how long it waits if it has no choice. */
    static final long HOLD_MILLIS = 2000;

    static final int RECONNECTS_MAX = 1024;

    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** What becomes of a new connection while the server cannot serve. */
    enum Action {
        /** It waits for {@link ConnectionSteering#DELAY_MILLIS}. */
        DELAY,
        /**
         * It waits for {@link ConnectionSteering#HOLD_MILLIS}, while {@code round_robin} skips it.
         */
        HOLD,
        /** It is closed, because {@code pick_first} moves on only after a failure. */
        FAIL
    }

    private record Reconnect(InetAddress from, Action action, long deadlineNanos) {}

    private final BooleanSupplier active;
    private final BooleanSupplier rejoining;
    private final ArrayDeque<Reconnect> expected = new ArrayDeque<>();

    /**
     * @param active whether clients should use another server now
     * @param rejoining whether this server is catching up with others that serve
     */
    public ConnectionSteering(BooleanSupplier active, BooleanSupplier rejoining) {
        this.active = active;
        this.rejoining = rejoining;
    }

    boolean isRejoining() {
        return rejoining.getAsBoolean();
    }

    boolean isActive() {
        return active.getAsBoolean();
    }

    /** Sets the action for one prompt reconnect from this address. */
    synchronized void expectReconnect(InetAddress from, Action action, long nowNanos) {
        if (expected.size() == RECONNECTS_MAX) {
            expected.removeFirst();
        }
        expected.add(new Reconnect(from, action, nowNanos + RECONNECT_NANOS));
    }

    /** Returns the action of each recent {@link #expectReconnect} once, and otherwise a delay. */
    synchronized Action takeAction(InetAddress from, long nowNanos) {
        expected.removeIf(reconnect -> nowNanos - reconnect.deadlineNanos() >= 0);
        for (Iterator<Reconnect> each = expected.iterator(); each.hasNext(); ) {
            Reconnect next = each.next();
            if (next.from().equals(from)) {
                each.remove();
                return next.action();
            }
        }
        return Action.DELAY;
    }
}
