package io.jangada.node.internal.protocol;

import java.util.Arrays;

/** Counts each {@link RuleTimer} down, so that the rules' state holds no reading of a clock. */
@SuppressWarnings("EnumOrdinal") // An EnumMap would box each value.
final class RuleTimers {
    private static final long STOPPED = -1;

    private final long[] remainingNanos = new long[RuleTimer.values().length];
    private transient boolean clockKnown;
    private transient long now;
    private long uptimeNanos;

    RuleTimers() {
        Arrays.fill(remainingNanos, STOPPED);
    }

    /** The first call only sets the clock's origin. */
    void advance(long time) {
        long elapsed = nanosUntil(time);
        for (int i = 0; elapsed > 0 && i < remainingNanos.length; i++) {
            if (remainingNanos[i] > 0) {
                remainingNanos[i] = Math.max(0, remainingNanos[i] - elapsed);
            }
        }
        clockKnown = true;
        now = time;
        uptimeNanos += elapsed;
    }

    long nanosUntil(long time) {
        return clockKnown ? time - now : 0;
    }

    /** The time since the first step, for waits that are not one per member. */
    long uptimeNanos() {
        return uptimeNanos;
    }

    void start(RuleTimer timer, long nanos) {
        remainingNanos[timer.ordinal()] = nanos;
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
        return Math.max(0, remainingNanos[timer.ordinal()]);
    }

    boolean isRunning(RuleTimer timer) {
        return remainingNanos(timer) > 0;
    }

    /** Returns whether {@code condition} has held at every call for {@code nanos}. */
    boolean checkLasted(RuleTimer timer, boolean condition, long nanos) {
        if (!condition || remainingNanos[timer.ordinal()] == STOPPED) {
            start(timer, condition ? nanos : STOPPED);
        }
        return condition && !isRunning(timer);
    }
}
