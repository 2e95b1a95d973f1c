package io.jangada.node.internal.protocol;

import java.util.Arrays;

/** Times each {@link RuleTimer} by uptime, so that the rules' state holds no reading of a clock. */
@SuppressWarnings("EnumOrdinal") // An EnumMap would box each value.
final class RuleTimers {
    private static final long STOPPED = -1;

    private final long[] dueNanos = new long[RuleTimer.values().length];
    private transient boolean clockKnown;
    private transient long now;
    private long uptimeNanos;

    RuleTimers() {
        Arrays.fill(dueNanos, STOPPED);
    }

    /** The first call only sets the clock's origin. */
    void advance(long time) {
        uptimeNanos += nanosUntil(time);
        clockKnown = true;
        now = time;
    }

    long nanosUntil(long time) {
        return clockKnown ? time - now : 0;
    }

    /** The time since the first step, for waits that are not one per member. */
    long uptimeNanos() {
        return uptimeNanos;
    }

    void start(RuleTimer timer, long nanos) {
        dueNanos[timer.ordinal()] = nanos == STOPPED ? STOPPED : uptimeNanos + nanos;
    }

    void stop(RuleTimer... timers) {
        for (RuleTimer timer : timers) {
            start(timer, STOPPED);
        }
    }

    void expire(RuleTimer timer) {
        if (isRunning(timer)) {
            start(timer, 0);
        }
    }

    long remainingNanos(RuleTimer timer) {
        return Math.max(0, dueNanos[timer.ordinal()] - uptimeNanos);
    }

    boolean isRunning(RuleTimer timer) {
        return remainingNanos(timer) > 0;
    }

    /** Returns whether {@code condition} has held at every call for {@code nanos}. */
    boolean checkLasted(RuleTimer timer, boolean condition, long nanos) {
        if (!condition || dueNanos[timer.ordinal()] == STOPPED) {
            start(timer, condition ? nanos : STOPPED);
        }
        return condition && !isRunning(timer);
    }
}
