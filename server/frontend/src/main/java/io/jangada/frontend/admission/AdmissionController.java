package io.jangada.frontend.admission;

import io.jangada.frontend.memory.CallMemory;
import io.jangada.node.internal.runtime.Agent;
import io.jangada.node.internal.runtime.Clock;
import io.netty.util.concurrent.EventExecutor;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * Sheds load: rejects key-value calls before their requests are parsed when more arrive than the
 * member can serve. All other calls, such as health, maintenance and membership, are always
 * admitted. Connections with few calls in flight have headroom beyond the limits.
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

    /** Up to this request size, the fixed cost of a call outweighs the cost of its bytes. */
    private static final long SMALL_BYTES = 384;

    /** The most calls beyond the limits; see {@link CallMemory#shareOf}. */
    static final int HEADROOM_CALLS = 64;

    private static final long UPDATE_INTERVAL_MILLIS = 100;

    private final BooleanSupplier writesRejected;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicInteger usedHeadroom = new AtomicInteger();
    private final AtomicLong bytesInFlight = new AtomicLong();
    private final LongAdder rejected = new LongAdder();
    private final ConcurrencyLimit limit = new ConcurrencyLimit();
    private final WriteLinger linger = new WriteLinger();
    private volatile int currentLimit = ConcurrencyLimit.MAX;
    private volatile @Nullable LagSampler sampler;

    /** An admitted call, which counts as in flight until it is released. Not thread-safe. */
    public final class Permit {
        /** Zero if the call is not counted. */
        private long bytes;

        private final boolean inHeadroom;

        private Permit(long bytes, boolean inHeadroom) {
            this.inHeadroom = inHeadroom;
            this.bytes = bytes;
        }

        /** Counts the size of the request, which is unknown when the call is admitted. */
        public void setRequestBytes(int requestBytes) {
            if (bytes > 0 && requestBytes > bytes) {
                bytesInFlight.addAndGet(requestBytes - bytes);
                bytes = requestBytes;
            }
        }

        /** Idempotent. */
        public void release() {
            if (bytes > 0) {
                inFlight.decrementAndGet();
                bytesInFlight.addAndGet(-bytes);
                bytes = 0;
                if (inHeadroom) {
                    usedHeadroom.decrementAndGet();
                }
            }
        }
    }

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
        currentLimit = limit.update(lagNanos, inFlight.get());
        return currentLimit < ConcurrencyLimit.MAX;
    }

    /** Admits a call, or counts its rejection and returns null. */
    public @Nullable Permit tryAdmit(Kind kind, CallMemory call) {
        if (kind == Kind.UNLIMITED) {

            return new Permit(0, /* inHeadroom= */ false);
        }
        boolean overloaded = isOverloaded(kind);
        if (overloaded && !tryUseHeadroom(call.shareOf(HEADROOM_CALLS))) {
            rejected.increment();
            return null;
        }
        LagSampler lag = sampler;
        if (lag != null) {
            lag.markBusy();
        }
        inFlight.incrementAndGet();
        bytesInFlight.addAndGet(SMALL_BYTES);
        return new Permit(SMALL_BYTES, overloaded);
    }

    private boolean tryUseHeadroom(long level) {
        return level > 0
                && usedHeadroom.getAndUpdate(used -> used < level ? used + 1 : used) < level;
    }

    private boolean isOverloaded(Kind kind) {
        boolean full =
                inFlight.get() >= currentLimit && bytesInFlight.get() >= SMALL_CALLS * SMALL_BYTES;
        return full || (kind == Kind.WRITE && writesRejected.getAsBoolean());
    }

    int inFlight() {
        return inFlight.get();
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
