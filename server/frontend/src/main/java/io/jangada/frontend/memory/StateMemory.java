package io.jangada.frontend.memory;

import io.jangada.node.session.SessionLimits;

import org.jspecify.annotations.Nullable;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * Charges the replicated state on the heap to {@link MemoryKind#STATE}: what is applied, and what
 * this member's proposals in flight may add. Only the proposing member refuses growth. An entry in
 * the log is always applied, so members with different budgets have the same state. Thread-safe.
 */
public final class StateMemory {
    /** A use may always grow to this fraction of the guarantee, so that none starves another. */
    private static final int FLOOR_DIVISOR = 4;

    /** What the state consists of. */
    public enum Use {
        LEASES("leases", "attach several keys to one lease, revoke leases"),
        SESSIONS("sessions and their requests", "close sessions"),
        RESPONSES("cached responses", "close idle sessions"),
        USERS("users, roles and permissions", "delete some"),
        TOKENS("login tokens", "reuse tokens, lower --auth-token-ttl"),
        MEMBERS("members' attributes", "advertise fewer URLs");

        private final String noun;
        private final String remedy;

        Use(String noun, String remedy) {
            this.noun = noun;
            this.remedy = remedy;
        }
    }

    private static final class Part {
        final long bytesMax;
        LongSupplier appliedBytes = () -> 0;
        long proposedBytes;

        Part(long bytesMax) {
            this.bytesMax = bytesMax;
        }

        long bytes() {
            return Math.min(bytesMax, appliedBytes.getAsLong() + proposedBytes);
        }
    }

    /** Room for one proposal. Close it once, when the proposal is applied or has failed. */
    public interface Growth extends AutoCloseable {
        Growth NONE = () -> {};

        @Override
        void close();
    }

    private final MemoryAccount account;
    private final Reservation reservation;
    private final long floorBytes;

    // The parts are guarded by this.
    private final Map<Use, Part> byUse = new EnumMap<>(Use.class);
    private final List<Part> parts;

    public StateMemory(MemoryAccount account) {
        this.account = account;
        this.reservation = account.newClient().newReservation(MemoryKind.STATE);
        this.floorBytes = account.guaranteedBytes(MemoryKind.STATE) / FLOOR_DIVISOR;
        for (Use use : Use.values()) {
            // At its limit, the session table drops old responses for new ones.
            byUse.put(
                    use,
                    new Part(
                            use == Use.RESPONSES ? SessionLimits.CACHE_BYTES_MAX : Long.MAX_VALUE));
        }
        this.parts = List.copyOf(byUse.values());
    }

    /** Sets the source of a use's size. It is called on any thread, under this object's lock. */
    public synchronized void track(Use use, LongSupplier appliedBytes) {
        part(use).appliedBytes = appliedBytes;
        refresh();
    }

    /** Charges what has been applied, whether or not there is room. */
    public synchronized void refresh() {
        long bytes = bytes();
        if (bytes != reservation.bytes()) {
            reservation.forceResize(bytes);
        }
    }

    /** Returns null if there is no room for {@code bytes} more. */
    public @Nullable Growth tryGrow(Use use, long bytes) {
        if (bytes == 0) {
            return Growth.NONE;
        }
        Part part = part(use);
        synchronized (this) {
            boolean isAtLimit = part.bytes() == part.bytesMax;
            part.proposedBytes += bytes;
            if (isAtLimit || part.bytes() <= floorBytes) {
                refresh();
            } else if (!reservation.tryResize(bytes())) {
                part.proposedBytes -= bytes;
                account.reportShortage(MemoryKind.STATE);
                return null;
            }
        }
        return () -> release(part, bytes);
    }

    private synchronized void release(Part part, long bytes) {
        part.proposedBytes -= bytes;
        refresh();
    }

    public boolean hasRoom(Use use, long bytes) {
        try (Growth growth = tryGrow(use, bytes)) {
            return growth != null;
        }
    }

    /** Returns whether there is room, or proposals in flight hold some that they may not need. */
    public synchronized boolean mayFitSoon(Use use, long bytes) {
        return part(use).proposedBytes > 0 || hasRoom(use, bytes);
    }

    /** Says why {@code use} cannot grow, and what to do. */
    public synchronized String describeShortage(Use use) {
        return "too many %s: they take %d bytes, and this member has no memory for more; %s, or %s"
                .formatted(use.noun, part(use).bytes(), use.remedy, account.advice());
    }

    /** Returns a warning if an upgrade, a restore or a lower budget has left too much state. */
    public synchronized @Nullable String describeExcess() {
        long bytesMax = account.bytesMax(MemoryKind.STATE);
        return bytes() <= bytesMax
                ? null
                : ("leases, sessions, users and tokens take %d bytes, but this member has memory"
                       + " for %d; it keeps them all, accepts no more, and may run out of heap; %s")
                        .formatted(bytes(), bytesMax, account.advice());
    }

    private Part part(Use use) {
        return Objects.requireNonNull(byUse.get(use));
    }

    private long bytes() {
        long sum = 0;
        for (Part part : parts) {
            sum += part.bytes();
        }
        return sum;
    }
}
