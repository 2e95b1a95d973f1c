package io.jangada.testing;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Polls for conditions in other threads and processes. */
public final class Await {
    /** Generous, because the machine may be busy. Nothing that works takes this long. */
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long SPARING_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private Await() {}

    public static void until(BooleanSupplier condition) {
        until("the awaited condition", condition);
    }

    public static void until(String description, BooleanSupplier condition) {
        until(description, TIMEOUT, condition);
    }

    public static void until(String description, Duration limit, BooleanSupplier condition) {
        if (!within(limit, condition)) {
            throw new AssertionError("not within " + limit.toMillis() + " ms: " + description);
        }
    }

    /** Polls less often, for a condition that starts a process or burdens the one that it asks. */
    public static void sparingly(String description, BooleanSupplier condition) {
        until(description, spaced(condition));
    }

    /** Returns a condition that pauses whenever it does not hold, and longer if it took long. */
    public static BooleanSupplier spaced(BooleanSupplier condition) {
        return () -> {
            long startNanos = System.nanoTime();
            boolean holds = condition.getAsBoolean();
            if (!holds) {
                LockSupport.parkNanos(
                        Math.clamp(
                                System.nanoTime() - startNanos,
                                SPARING_POLL_NANOS,
                                4 * SPARING_POLL_NANOS));
            }
            return holds;
        };
    }

    /** Returns whether {@code condition} became true within {@code limit}. */
    public static boolean within(Duration limit, BooleanSupplier condition) {
        long startNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNanos > limit.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }
}
