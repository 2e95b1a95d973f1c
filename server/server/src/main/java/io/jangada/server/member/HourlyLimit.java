package io.jangada.server.member;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/** Allows a number of events within any hour. Thread-safe. */
final class HourlyLimit {
    private final int eventsMax;
    private final ArrayDeque<Long> eventNanos = new ArrayDeque<>();

    HourlyLimit(int eventsMax) {
        this.eventsMax = eventsMax;
    }

    /** Counts an event, unless it would exceed the limit. */
    synchronized boolean tryCount(long nowNanos) {
        eventNanos.removeIf(then -> nowNanos - then > TimeUnit.HOURS.toNanos(1));
        return eventNanos.size() < eventsMax && eventNanos.add(nowNanos);
    }
}
