package io.jangada.frontend.http;

import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * Charges the connections of all of a member's client ports to its account, and decides which of
 * them make room when memory is short. Thread-safe.
 *
 * <p>Connections without a call go first. If none is left, a new connection gets into the reserve,
 * where it lasts until there is room or newer ones displace it. Buffers displace those that were
 * held longest.
 */
public final class ConnectionTable {
    /** The newest connections stay, so that each has time for its first request. */
    private static final int PROTECTED_CONNECTIONS = 16;

    /** More of them stay while memory is left, because a burst may still be in its handshakes. */
    private static final int UNTRIMMED_CONNECTIONS = 256;

    /** A connection counts as used for this long after a call, so silent ones go before it. */
    private static final long RECENT_CALL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** See {@link #trimUnused}. */
    private static final long SPARED_BYTES_MAX = 6 << 20;

    private static final int EVICTED = Integer.MIN_VALUE / 2;

    private final MemoryAccount account;
    final ClientCertificates certificates;

    // Guarded by this. Each set is in the order of insertion.
    private final Set<Entry> regular = new LinkedHashSet<>();
    private final Set<Entry> inReserve = new LinkedHashSet<>();
    private final Set<Entry> buffering = new LinkedHashSet<>();
    private long totalBufferBytes;
    private long nextNumber;

    /** One connection. Its methods belong to the connection's event loop. */
    static final class Entry {
        private final HttpServer server;
        private final long number;
        private final Reservation ordinary;
        private final Reservation reserve;
        private final Runnable onEvicted;
        private final AtomicInteger calls = new AtomicInteger();
        private volatile long usedUntilNanos = System.nanoTime();
        private boolean served;

        // Written under the table's lock.
        private volatile boolean evicted;
        private volatile boolean inReserve;

        // Guarded by the table.
        private long fixedBytes;
        private long bufferBytes;

        private Entry(HttpServer server, long number, CallMemory owner, Runnable onEvicted) {
            this.server = server;
            this.number = number;
            this.ordinary = owner.newReservation(MemoryKind.CONNECTIONS);
            this.reserve = owner.newReservation(MemoryKind.RESERVE);
            this.onEvicted = onEvicted;
        }

        /** Returns false if the connection was evicted, and is about to close. */
        boolean tryBeginCall() {
            served = true;
            return calls.incrementAndGet() > 0;
        }

        void endCall() {
            if (calls.get() == 1) {
                usedUntilNanos = System.nanoTime() + RECENT_CALL_NANOS;
            }
            calls.decrementAndGet();
        }

        boolean hasCalls() {
            return calls.get() > 0;
        }

        boolean isEvicted() {
            return evicted;
        }

        boolean isInReserve() {
            return inReserve;
        }
    }

    public ConnectionTable(MemoryAccount account) {
        this.account = account;
        this.certificates = new ClientCertificates(account);
    }

    MemoryAccount account() {
        return account;
    }

    /** Returns whether further connections take memory that other kinds could use. */
    boolean exceedsGuarantee() {
        return account.usedBytes(MemoryKind.CONNECTIONS)
                > account.guaranteedBytes(MemoryKind.CONNECTIONS);
    }

    /**
     * Adds a connection that holds nothing yet.
     *
     * @param onEvicted runs on any thread, and must only hand over to the event loop
     */
    synchronized Entry add(HttpServer server, CallMemory owner, Runnable onEvicted) {
        Entry entry = new Entry(server, nextNumber++, owner, onEvicted);
        regular.add(entry);
        return entry;
    }

    synchronized void remove(Entry entry) {
        entry.calls.set(EVICTED);
        entry.evicted = true;
        regular.remove(entry);
        inReserve.remove(entry);
        setBufferBytes(entry, 0);
        entry.ordinary.close();
        entry.reserve.close();
    }

    /**
     * Sets what a connection holds, or evicts it.
     *
     * @param fixedBytes what it keeps until it closes
     * @param bufferBytes what it keeps until its client sends or reads more
     */
    synchronized void resize(Entry entry, long fixedBytes, long bufferBytes) {
        if (entry.isEvicted()) {
            return;
        }
        boolean fixedGrows = fixedBytes > entry.fixedBytes;
        entry.fixedBytes = fixedBytes;
        setBufferBytes(entry, bufferBytes);
        if (tryCharge(entry)) {
            return;
        }
        if (fixedGrows || !entry.served || entry.isInReserve()) {
            chargeReserve(entry);
        } else {
            // The bytes have arrived, and tryCharge has bounded the sum of such overdrafts.
            entry.ordinary.forceResize(fixedBytes + bufferBytes);
        }
    }

    /**
     * Sets what a connection keeps until it closes, after its calls have changed that. The reserve
     * would soon displace the connection, so it may overdraw instead.
     */
    synchronized void resizeInUse(Entry entry, long fixedBytes) {
        if (entry.isEvicted()) {
            return;
        }
        entry.fixedBytes = fixedBytes;
        if (!tryCharge(entry)
                && (entry.isInReserve()
                        || !entry.ordinary.tryOverdraw(fixedBytes + entry.bufferBytes))) {
            chargeReserve(entry);
        }
    }

    /** Charges a connection as an ordinary one, if others can make room for it. */
    synchronized boolean tryCharge(Entry entry) {
        long bytes = entry.fixedBytes + entry.bufferBytes;
        if (bytes > entry.ordinary.bytes()) {
            trimUnused(entry);
        }
        while (!entry.ordinary.tryResize(bytes)) {
            account.reportShortage(MemoryKind.CONNECTIONS);
            if (!evictIdle(regular, other -> !other.equals(entry)) && !evictOldestBuffers()) {
                return false;
            }
        }
        if (inReserve.remove(entry)) {
            entry.inReserve = false;
            entry.reserve.clear();
            regular.add(entry);
        }
        return true;
    }

    /** Unused connections leave some room to leases and watchers. */
    private void trimUnused(Entry growing) {
        long bytesMax = account.bytesMax(MemoryKind.CONNECTIONS);
        bytesMax -= Math.min(bytesMax / 4, SPARED_BYTES_MAX);
        while (account.usedBytes(MemoryKind.CONNECTIONS) > bytesMax) {
            long now = System.nanoTime();
            if (!evictIdle(
                    regular,
                    other ->
                            !other.equals(growing)
                                    && other.usedUntilNanos - now <= 0
                                    && other.number < nextNumber - UNTRIMMED_CONNECTIONS)) {
                return;
            }
            account.reportShortage(MemoryKind.CONNECTIONS);
        }
    }

    /** Connections take half of the reserve at most, because renewals and probes need it too. */
    private void chargeReserve(Entry entry) {
        long bytes = entry.fixedBytes + entry.bufferBytes;
        long bytesMax = account.guaranteedBytes(MemoryKind.RESERVE) / 2;
        if (bytes > bytesMax / 2 || !entry.reserve.tryResize(bytes)) {
            evict(entry);
            return;
        }
        entry.ordinary.clear();
        regular.remove(entry);
        inReserve.add(entry);
        entry.inReserve = true;
        while (inReserve.stream().mapToLong(each -> each.reserve.bytes()).sum() > bytesMax) {
            if (!evictIdle(inReserve, _ -> true)) {
                evict(inReserve.iterator().next());
            }
        }
    }

    /** Frees a file descriptor of {@code server}. Returns false if no connection can give one. */
    synchronized boolean evictIdleOf(HttpServer server) {
        return evictIdle(regular, entry -> entry.server.equals(server));
    }

    private boolean evictIdle(Set<Entry> candidates, Predicate<Entry> eligible) {
        while (true) {
            Entry oldest = null;
            for (Entry entry : candidates) {
                if (!entry.hasCalls()
                        && entry.number < nextNumber - PROTECTED_CONNECTIONS
                        && (oldest == null || entry.usedUntilNanos - oldest.usedUntilNanos < 0)
                        && eligible.test(entry)) {
                    oldest = entry;
                }
            }
            if (oldest == null) {
                return false;
            }
            if (oldest.calls.compareAndSet(0, EVICTED)) {
                evict(oldest);
                return true;
            }
        }
    }

    /** Every busy client has a partial frame now and then, so some buffers are always allowed. */
    private boolean evictOldestBuffers() {
        if (totalBufferBytes <= account.guaranteedBytes(MemoryKind.CONNECTIONS)) {
            return false;
        }
        evict(buffering.iterator().next());
        return true;
    }

    private void evict(Entry entry) {
        remove(entry);
        entry.onEvicted.run();
    }

    /** A connection whose buffers shrink is making progress, and goes to the end of the line. */
    private void setBufferBytes(Entry entry, long bytes) {
        if (bytes < entry.bufferBytes) {
            buffering.remove(entry);
        }
        if (bytes > 0) {
            buffering.add(entry);
        }
        totalBufferBytes += bytes - entry.bufferBytes;
        entry.bufferBytes = bytes;
    }
}
