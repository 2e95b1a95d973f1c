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

    /** Returns the length of the requests, of which none counts less than a small one. */
    public long requestBytes() {
        return (long) calls.get() * CallSlot.SMALL_REQUEST_BYTES + excessBytes.get();
    }

    /** Call this on the call's event loop. */
    public void add(CallSlot call) {
        calls.incrementAndGet();
        call.counter = this;
    }

    /** Like {@link #add}, if the call's {@link CallSlot#shareOf share} of the reserve has room. */
    public boolean tryAddToReserve(CallSlot call, int reserveCalls) {
        long level = call.shareOf(reserveCalls);
        if (callsInReserve.getAndUpdate(used -> used < level ? used + 1 : used) >= level) {
            return false;
        }
        call.countedInReserve = true;
        add(call);
        return true;
    }
}
