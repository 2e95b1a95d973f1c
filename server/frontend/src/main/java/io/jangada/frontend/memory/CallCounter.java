package io.jangada.frontend.memory;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the calls in flight that one limit applies to. A call's {@link CallSlot} takes it out
 * again. Thread-safe.
 */
public final class CallCounter {
    final AtomicInteger calls = new AtomicInteger();
    final AtomicInteger callsInReserve = new AtomicInteger();

    /** What the requests have beyond {@link CallSlot#SMALL_REQUEST_BYTES} each. */
    final AtomicLong excessBytes = new AtomicLong();

    public int calls() {
        return calls.get();
    }

    /**
     * Adds a call on its event loop, unless {@code limit} is reached.
     *
     * @param smallCalls how many small requests, or as many bytes in longer ones, always fit
     */
    public boolean tryAdd(CallSlot call, int limit, int smallCalls) {
        int count = calls.get();
        if (count >= limit
                && count + excessBytes.get() / CallSlot.SMALL_REQUEST_BYTES >= smallCalls) {
            return false;
        }
        calls.incrementAndGet();
        call.counter = this;
        return true;
    }

    /**
     * Adds a call beyond the limit, if its {@link CallSlot#shareOf share} of the reserve has room.
     */
    public boolean tryAddToReserve(CallSlot call, int reserveCalls) {
        long level = call.shareOf(reserveCalls);
        if (callsInReserve.getAndUpdate(used -> used < level ? used + 1 : used) >= level) {
            return false;
        }
        call.countedInReserve = true;
        calls.incrementAndGet();
        call.counter = this;
        return true;
    }
}
