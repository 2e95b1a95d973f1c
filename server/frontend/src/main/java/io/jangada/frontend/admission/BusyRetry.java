package io.jangada.frontend.admission;

import io.jangada.frontend.memory.CallSlot;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * Repeats a write that the node has refused as busy, if its connection is quiet. The write may then
 * exceed the node's limit by its {@link CallSlot#shareOf share} of a reserve. If that is taken too,
 * or the leader is busy, the pauses double. Used by one thread at a time.
 */
public final class BusyRetry {
    /** The longest wait, also for a call without a timeout. */
    public static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);

    private final CallSlot call;
    private final IntConsumer propose;
    private final Runnable refuse;
    private long pauseNanos;
    private long waitedNanos;

    /**
     * @param propose makes one attempt with the given reserve
     * @param refuse ends the write without effect
     */
    public BusyRetry(CallSlot call, IntConsumer propose, Runnable refuse) {
        this.call = call;
        this.propose = propose;
        this.refuse = refuse;
    }

    /** Returns false if the write must end. Otherwise a callback runs on the call's event loop. */
    public boolean tryAgain() {
        if (call.shareOf(AdmissionController.RESERVE_CALLS) == 0 || waitedNanos >= WAIT_NANOS_MAX) {
            return false;
        }
        long nanos = Math.min(pauseNanos, call.waitNanosLeft());
        waitedNanos += pauseNanos;
        pauseNanos = Math.max(PAUSE_NANOS_MIN, 2 * pauseNanos);
        Future<?> _ = call.loop.schedule(this::attempt, nanos, TimeUnit.NANOSECONDS);
        return true;
    }

    private void attempt() {
        long reserve = call.shareOf(AdmissionController.RESERVE_CALLS);
        if (reserve > 0 && call.waitNanosLeft() > 0) {
            propose.accept((int) reserve);
        } else {
            refuse.run();
        }
    }
}
