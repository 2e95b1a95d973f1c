package io.jangada.frontend.admission;

import io.jangada.frontend.memory.CallSlot;
import io.netty.util.concurrent.EventExecutor;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * Sheds load: rejects key-value calls before their requests are parsed when more arrive than the
 * member can serve. All other calls, such as health, maintenance and membership, are always
 * admitted. Connections with few calls in flight share a reserve beyond the limits.
 */
public final class AdmissionController {
    /** How the calls of a method are limited. */
    public enum Kind {
        UNLIMITED,
        READ,
        /** A transaction may be read-only, but that is unknown until its request is parsed. */
        WRITE;

        public static Kind of(String method) {
            return switch (method) {
                case "etcdserverpb.KV/Range",
                        "etcdserverpb.KV/RangeStream",
                        "jangadapb.Keys/List",
                        "jangadapb.Keys/Usage" ->
                        READ;
                case "etcdserverpb.KV/Put", "etcdserverpb.KV/DeleteRange", "etcdserverpb.KV/Txn" ->
                        WRITE;
                default -> UNLIMITED;
            };
        }
    }

    /**
     * This many small calls, or the same number of bytes in larger calls, are admitted however far
     * the event loops lag. They are served quickly, and the event loops of a member that has just
     * started lag under any load.
     */
    static final int SMALL_CALLS = 1024;

    /** The most calls beyond the limits; see {@link CallSlot#shareOf}. */
    static final int RESERVE_CALLS = 64;

    /** Loops with CPU to spare stay below this lag. */
    private static final long LINGER_LAG_NANOS_MIN = 2_000_000;

    private static final long LINGER_NANOS_MAX = 10_000_000;

    private final BooleanSupplier writesRejected;
    private final CallSlot.Counter inFlight = new CallSlot.Counter();
    private final CallSlot.Counter inReserve = new CallSlot.Counter();
    private final LongAdder rejected = new LongAdder();

    // Written by the sampler.
    private final ConcurrencyLimit adaptiveLimit = new ConcurrencyLimit();
    private long previousLagNanos;
    private volatile long lingerNanos;
    private volatile int limit = ConcurrencyLimit.MAX;

    private volatile @Nullable LagSampler sampler;

    /**
     * @param writesRejected whether a write would be rejected anyway after its request was parsed
     */
    public AdmissionController(BooleanSupplier writesRejected) {
        this.writesRejected = writesRejected;
    }

    /** Adapts the limit to the lag of {@code loops}, which {@code observer} samples. */
    public void monitor(Iterable<EventExecutor> loops, EventExecutor observer) {
        sampler = new LagSampler(loops, observer, this::updateLimit);
    }

    /** Returns whether the limit is below its maximum, so that it needs further samples. */
    boolean updateLimit(long lagNanos) {
        // A single late sample is usually a garbage collection.
        long lasting = Math.min(previousLagNanos, lagNanos);
        previousLagNanos = lagNanos;
        lingerNanos = lasting < LINGER_LAG_NANOS_MIN ? 0 : Math.min(2 * lasting, LINGER_NANOS_MAX);
        limit = adaptiveLimit.update(lagNanos, inFlight());
        return limit < ConcurrencyLimit.MAX;
    }

    /** Counts a call that has its slot as in flight, or counts its rejection and returns false. */
    public boolean tryAdmit(Kind kind, CallSlot call) {
        if (kind == Kind.UNLIMITED) {
            return true;
        }
        int calls = inFlight.calls().get();
        long smallCalls = calls + inFlight.excessBytes().get() / CallSlot.SMALL_REQUEST_BYTES;
        if ((calls < limit || smallCalls < SMALL_CALLS)
                && (kind == Kind.READ || !writesRejected.getAsBoolean())) {
            call.countIn(inFlight);
        } else if (inReserve.calls().get() < call.shareOf(RESERVE_CALLS)) {
            call.countIn(inReserve);
        } else {
            rejected.increment();
            return false;
        }
        LagSampler lag = sampler;
        if (lag != null && !lag.busy) {
            lag.markBusy();
        }
        return true;
    }

    int inFlight() {
        return inFlight.calls().get() + inReserve.calls().get();
    }

    /** Returns the number of calls rejected since the start. */
    public long rejectedCalls() {
        return rejected.sum();
    }

    /**
     * Returns how long writes may wait for the batch in flight. A batch costs every member its
     * messages and its fsync, however small it is. A member that is short of CPU thus answers
     * sooner with fewer batches, whereas any other would only wait.
     */
    public long lingerNanos() {
        return lingerNanos;
    }

    /** Returns the current limit on calls in flight. */
    public int limit() {
        return limit;
    }
}
