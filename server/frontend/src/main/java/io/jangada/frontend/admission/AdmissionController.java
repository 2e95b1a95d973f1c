package io.jangada.frontend.admission;

import io.jangada.frontend.memory.CallCounter;
import io.jangada.frontend.memory.CallSlot;
import io.jangada.node.internal.runtime.Agent;
import io.jangada.node.internal.runtime.Clock;
import io.netty.util.concurrent.EventExecutor;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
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

    private static final long UPDATE_INTERVAL_MILLIS = 100;

    private final BooleanSupplier writesRejected;
    private final CallCounter inFlight = new CallCounter();
    private final LongAdder rejected = new LongAdder();
    private final ConcurrencyLimit limit = new ConcurrencyLimit();
    private final WriteLinger linger = new WriteLinger();
    private volatile int currentLimit = ConcurrencyLimit.MAX;
    private volatile @Nullable LagSampler sampler;

    /**
     * @param writesRejected whether a write would be rejected anyway after its request was parsed
     */
    public AdmissionController(BooleanSupplier writesRejected) {
        this.writesRejected = writesRejected;
    }

    /**
     * Returns the agent that adapts the limit to the lag of {@code loops}. Until it runs, the limit
     * is at its maximum. The agent never blocks, and is {@link AutoCloseable}.
     *
     * @param wake asks for a turn of the agent
     */
    public Agent monitor(Iterable<EventExecutor> loops, Clock clock, Runnable wake) {
        LagSampler started =
                new LagSampler(
                        loops,
                        clock,
                        Duration.ofMillis(UPDATE_INTERVAL_MILLIS),
                        wake,
                        this::updateLimit);
        sampler = started;
        return started;
    }

    /** Returns whether the limit is below its maximum, so that it needs further samples. */
    boolean updateLimit(long lagNanos) {
        linger.update(lagNanos);
        currentLimit = limit.update(lagNanos, inFlight.calls());
        return currentLimit < ConcurrencyLimit.MAX;
    }

    /** Counts a call that has its slot as in flight, or counts its rejection and returns false. */
    public boolean tryAdmit(Kind kind, CallSlot call) {
        if (kind == Kind.UNLIMITED) {
            return true;
        }
        boolean open = kind == Kind.READ || !writesRejected.getAsBoolean();
        if (!(open && inFlight.tryAdd(call, currentLimit, SMALL_CALLS))
                && !inFlight.tryAddToReserve(call, RESERVE_CALLS)) {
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
        return inFlight.calls();
    }

    /** Returns the number of calls rejected since the start. */
    public long rejectedCalls() {
        return rejected.sum();
    }

    /** Returns how long writes may wait for the batch in flight; see {@link WriteLinger}. */
    public long lingerNanos() {
        return linger.nanos();
    }

    /** Returns the current limit on calls in flight. */
    public int limit() {
        return currentLimit;
    }
}
