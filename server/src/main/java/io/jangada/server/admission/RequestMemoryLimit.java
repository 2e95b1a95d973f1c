package io.jangada.server.admission;

import io.jangada.server.memory.HeapPool;
import io.jangada.server.memory.HeapPool.Use;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Limits the memory of requests, from their first bytes until their responses start. The limit on
 * calls cannot do that: a few hundred requests of 1 MiB fill the memory before any of them is
 * complete. Ordinary and large requests have a pool each, so that large ones cannot crowd out the
 * others. Thread-safe.
 *
 * <p>A member keeps about three copies of a write while it processes it, and one before. An
 * ordinary gRPC request is therefore received into a third, larger pool, and waits there for its
 * turn.
 */
public final class RequestMemoryLimit {
    /** A request up to this size is not counted; the limit on calls bounds those. */
    static final long UNCOUNTED_BYTES = 16 << 10;

    /** A request above this size is large. The default request limit allows none. */
    static final long ORDINARY_BYTES_MAX = 2 << 20;

    private static final int ORDINARY_HEAP_DIVISOR = 8;
    private static final int LARGE_HEAP_DIVISOR = 16;

    /** gRPC requests fill only half of the ordinary pool, because JSON requests cannot wait. */
    private static final int TURN_DIVISOR = 2;

    private final Pool ordinary;
    private final Pool large;
    private final Pool arriving = new Pool(Long.MAX_VALUE);

    /** By how much the ordinary and the arriving requests together may grow. */
    private final LongSupplier sharedFreeBytes;

    /** In the order in which they became complete. Guarded by this. */
    private final SequencedSet<Reservation> waiters = new LinkedHashSet<>();

    /** Changed only under the lock of the enclosing limit. */
    private static final class Pool {
        final long bytesMax;
        final AtomicLong reservedBytes = new AtomicLong();

        Pool(long bytesMax) {
            this.bytesMax = bytesMax;
        }
    }

    RequestMemoryLimit(long ordinaryBytesMax, long largeBytesMax) {
        this(ordinaryBytesMax, largeBytesMax, () -> Long.MAX_VALUE);
    }

    private RequestMemoryLimit(
            long ordinaryBytesMax, long largeBytesMax, LongSupplier sharedFreeBytes) {
        this.ordinary = new Pool(ordinaryBytesMax);
        this.large = new Pool(largeBytesMax);
        this.sharedFreeBytes = sharedFreeBytes;
    }

    /**
     * Returns the limit for a heap of this size. All but the large requests draw on {@code pool}.
     */
    public static RequestMemoryLimit of(long heapBytes, HeapPool pool) {
        RequestMemoryLimit limit =
                new RequestMemoryLimit(
                        heapBytes / ORDINARY_HEAP_DIVISOR,
                        heapBytes / LARGE_HEAP_DIVISOR,
                        () -> pool.freeBytes(Use.REQUESTS));
        pool.track(
                Use.REQUESTS,
                () -> limit.ordinary.reservedBytes.get() + limit.arriving.reservedBytes.get());
        return limit;
    }

    /** Returns a limit that admits every request. */
    public static RequestMemoryLimit none() {
        return new RequestMemoryLimit(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** The memory of one call's request. */
    public final class Reservation {
        private Pool pool;
        private long receivedBytes;
        private long heldBytes;
        private boolean released;
        private @Nullable Consumer<Boolean> onWaitEnded;

        private Reservation(Pool pool) {
            this.pool = pool;
        }

        /**
         * Counts received bytes. Returns false if there is no room for them; the reservation is
         * then released, and the caller must reject the request. The only request of a pool always
         * has room.
         */
        @SuppressWarnings("ReferenceEquality")
        public boolean tryAdd(int bytes) {
            receivedBytes += bytes;
            if (receivedBytes <= UNCOUNTED_BYTES) {
                return true;
            }
            synchronized (RequestMemoryLimit.this) {
                Pool target = receivedBytes > ORDINARY_BYTES_MAX ? large : pool;
                long growth = receivedBytes - (target == pool ? heldBytes : 0);
                long total = target.reservedBytes.get() + growth;
                boolean fits =
                        total <= target.bytesMax
                                && (target == large || growth <= sharedFreeBytes.getAsLong());
                if (released || (total > receivedBytes && !fits)) {
                    release();
                    return false;
                }
                hold(target, receivedBytes);
                admitWaiters();
                return true;
            }
        }

        private void hold(Pool target, long bytes) {
            // Adds first, so that the other uses of the heap never see these bytes as free.
            target.reservedBytes.addAndGet(bytes);
            pool.reservedBytes.addAndGet(-heldBytes);
            pool = target;
            heldBytes = bytes;
        }

        /**
         * Returns true if the complete request may be processed now. Otherwise it waits, and {@code
         * onWaitEnded} is called once, under the limit's lock: with true at its turn, or with false
         * if the reservation ends first.
         */
        @SuppressWarnings("ReferenceEquality")
        boolean tryTakeTurn(Consumer<Boolean> onWaitEnded) {
            if (receivedBytes <= UNCOUNTED_BYTES) {
                return true;
            }
            synchronized (RequestMemoryLimit.this) {
                if (released || pool != arriving || (waiters.isEmpty() && tryAdmit())) {
                    return true;
                }
                this.onWaitEnded = onWaitEnded;
                waiters.add(this);
                return false;
            }
        }

        private boolean tryAdmit() {
            long others = ordinary.reservedBytes.get();
            boolean fits = others == 0 || others + heldBytes <= ordinary.bytesMax / TURN_DIVISOR;
            if (fits) {
                hold(ordinary, heldBytes);
            }
            return fits;
        }

        /** Ends the reservation if it still waits. */
        void giveUp() {
            synchronized (RequestMemoryLimit.this) {
                if (waiters.contains(this)) {
                    release();
                }
            }
        }

        /** Gives the memory back. Idempotent. */
        public void release() {
            synchronized (RequestMemoryLimit.this) {
                hold(pool, 0);
                released = true;
                if (waiters.remove(this)) {
                    Objects.requireNonNull(onWaitEnded).accept(false);
                }
                admitWaiters();
            }
        }
    }

    private void admitWaiters() {
        while (!waiters.isEmpty() && waiters.getFirst().tryAdmit()) {
            Objects.requireNonNull(waiters.removeFirst().onWaitEnded).accept(true);
        }
    }

    /** Returns an empty reservation, whose request is processed as soon as it is complete. */
    public Reservation newReservation() {
        return new Reservation(ordinary);
    }

    /**
     * Returns a reservation whose request must {@linkplain Reservation#tryTakeTurn take a turn}.
     */
    Reservation newWaitingReservation() {
        return new Reservation(arriving);
    }
}
