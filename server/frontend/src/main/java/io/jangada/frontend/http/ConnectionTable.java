package io.jangada.frontend.http;

import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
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

    /** Unused connections leave this much, or a quarter, to leases and watchers. */
    private static final long SPARED_BYTES_MAX = 6 << 20;

    private static final int EVICTED = Integer.MIN_VALUE / 2;

    final MemoryAccount account;
    final ClientCertificates certificates;

    // Guarded by this. Each set is in the order of insertion.
    private final SequencedSet<Entry> regular = new LinkedHashSet<>();
    private final SequencedSet<Entry> reserved = new LinkedHashSet<>();
    private final SequencedSet<Entry> buffering = new LinkedHashSet<>();
    private long totalBufferBytes;
    private long nextNumber;

    /** One connection. Its methods belong to the connection's event loop. */
    final class Entry {
        private final HttpServer server;
        private final Reservation memory;
        private final Runnable onEvicted;
        private final long number = nextNumber++;

        /** Negative once the connection is evicted. */
        private final AtomicInteger calls = new AtomicInteger();

        private volatile long usedUntilNanos = System.nanoTime();
        private boolean served;

        // Written under the table's lock.
        private boolean inReserve;
        private long fixedBytes;
        private long bufferBytes;

        private Entry(HttpServer server, Reservation memory, Runnable onEvicted) {
            this.server = server;
            this.memory = memory;
            this.onEvicted = onEvicted;
        }

        /** Returns false if the connection was evicted, and is about to close. */
        boolean tryBeginCall() {
            served = true;
            boolean begun = calls.incrementAndGet() > 0;
            if (begun && inReserve) {
                boolean _ = tryCharge(this);
            }
            return begun;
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
            return calls.get() < 0;
        }
    }

    public ConnectionTable(MemoryAccount account) {
        this.account = account;
        this.certificates = new ClientCertificates(account);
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
    synchronized Entry add(HttpServer server, Reservation memory, Runnable onEvicted) {
        Entry entry = new Entry(server, memory, onEvicted);
        regular.add(entry);
        return entry;
    }

    synchronized void remove(Entry entry) {
        entry.calls.set(EVICTED);
        regular.remove(entry);
        reserved.remove(entry);
        setBufferBytes(entry, 0);
        entry.memory.close();
    }

    /**
     * Sets what a connection holds, or evicts it. One that has served a call may overdraw, because
     * the reserve would soon displace it.
     *
     * @param fixedBytes what it keeps until it closes
     * @param bufferBytes what it keeps until its client sends or reads more
     */
    synchronized void resize(Entry entry, long fixedBytes, long bufferBytes) {
        if (entry.isEvicted()) {
            return;
        }
        boolean fixedGrows = fixedBytes > entry.fixedBytes;
        long bytes = fixedBytes + bufferBytes;
        entry.fixedBytes = fixedBytes;
        setBufferBytes(entry, bufferBytes);
        if (tryCharge(entry) || entry.isEvicted()) {
            return;
        }
        if (entry.served && !entry.inReserve && (!fixedGrows || entry.memory.tryOverdraw(bytes))) {
            entry.memory.forceResize(bytes); // tryCharge has bounded the sum of all buffers.
        } else {
            chargeReserve(entry, bytes);
        }
    }

    /** Charges a connection as an ordinary one, if others can make room for it. */
    private synchronized boolean tryCharge(Entry entry) {
        long bytes = entry.fixedBytes + entry.bufferBytes;
        if (entry.inReserve || bytes > entry.memory.bytes()) {
            trimUnused(entry);
        }
        while (!entry.memory.tryResizeAs(MemoryKind.CONNECTIONS, bytes)) {
            account.reportShortage(MemoryKind.CONNECTIONS);
            if (!evictIdle(regular, other -> !other.equals(entry)) && !evictOldestBuffers()) {
                return false;
            }
        }
        if (reserved.remove(entry)) {
            entry.inReserve = false;
            regular.add(entry);
        }
        return true;
    }

    private void trimUnused(Entry growing) {
        long bytesMax = account.bytesMax(MemoryKind.CONNECTIONS);
        bytesMax -= Math.min(bytesMax / 4, SPARED_BYTES_MAX);
        Predicate<Entry> unused =
                other ->
                        !other.equals(growing)
                                && other.number < nextNumber - UNTRIMMED_CONNECTIONS
                                && other.usedUntilNanos - System.nanoTime() <= 0;
        while (account.usedBytes(MemoryKind.CONNECTIONS) > bytesMax && evictIdle(regular, unused)) {
            account.reportShortage(MemoryKind.CONNECTIONS);
        }
    }

    /** Connections take half of the reserve at most, because renewals and probes need it too. */
    private void chargeReserve(Entry entry, long bytes) {
        long bytesMax = account.guaranteedBytes(MemoryKind.RESERVE) / 2;
        if (bytes > bytesMax / 2 || !entry.memory.tryResizeAs(MemoryKind.RESERVE, bytes)) {
            evict(entry);
            return;
        }
        regular.remove(entry);
        reserved.add(entry);
        entry.inReserve = true;
        while (reserved.stream().mapToLong(each -> each.memory.bytes()).sum() > bytesMax) {
            if (!evictIdle(reserved, _ -> true)) {
                evict(reserved.getFirst());
            }
        }
    }

    /** Frees a file descriptor of {@code server}. Returns false if no connection can give one. */
    synchronized boolean evictIdleOf(HttpServer server) {
        return evictIdle(regular, entry -> entry.server.equals(server));
    }

    /** Returns false if there is no candidate. One that has just begun a call is spared. */
    private boolean evictIdle(SequencedSet<Entry> candidates, Predicate<Entry> eligible) {
        long now = System.nanoTime();
        Entry oldest =
                candidates.stream()
                        .filter(each ->
                                !each.hasCalls()
                                        && each.number < nextNumber - PROTECTED_CONNECTIONS)
                        .filter(eligible)
                        .min(Comparator.comparingLong(each -> each.usedUntilNanos - now))
                        .orElse(null);
        if (oldest != null && oldest.calls.compareAndSet(0, EVICTED)) {
            evict(oldest);
            return true;
        }
        return oldest != null && evictIdle(candidates, eligible);
    }

    /** Every busy client has a partial frame now and then, so some buffers are always allowed. */
    private boolean evictOldestBuffers() {
        if (totalBufferBytes <= account.guaranteedBytes(MemoryKind.CONNECTIONS)) {
            return false;
        }
        evict(buffering.getFirst());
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
