package io.jangada.frontend.memory;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * Counts the small or the large reservations of one kind against their guarantee. What exceeds it
 * comes from the account's pool. Guarded by the account's lock.
 */
final class Quota {
    /** For how long a quota counts as contended after it has refused a reservation. */
    static final long CONTENDED_NANOS = TimeUnit.SECONDS.toNanos(2);

    final MemoryKind kind;
    final int index;
    final boolean large;
    final long guaranteedBytes;
    final WaitQueue waiters;
    long usedBytes;

    private @Nullable ClientMemory lastDenied;
    private long contendedUntilNanos;

    /** Like {@link #contendedUntilNanos}, but without the denials of {@link #lastDenied}. */
    private long contendedByOthersUntilNanos;

    Quota(MemoryKind kind, int index, boolean large, long guaranteedBytes, long nowNanos) {
        this.kind = kind;
        this.index = index;
        this.large = large;
        this.guaranteedBytes = guaranteedBytes;
        this.waiters = new WaitQueue();
        this.contendedUntilNanos = nowNanos;
    }

    long pooledBytes() {
        return Math.max(0, usedBytes - guaranteedBytes);
    }

    /** Marks the quota as contended, because a client was refused or gave up waiting. */
    void onDenied(ClientMemory client, long nowNanos) {
        if (!client.equals(lastDenied)) {
            lastDenied = client;
            contendedByOthersUntilNanos = contendedUntilNanos;
        }
        contendedUntilNanos = nowNanos + CONTENDED_NANOS;
    }

    /** Returns whether any client but {@code ignored} waits here or was recently denied. */
    boolean lacksMemory(@Nullable ClientMemory ignored, long nowNanos) {
        boolean ignoresLast = ignored != null && ignored.equals(lastDenied);
        long untilNanos = ignoresLast ? contendedByOthersUntilNanos : contendedUntilNanos;
        return waiters.hasClientBesides(ignored) || nowNanos - untilNanos < 0;
    }
}
