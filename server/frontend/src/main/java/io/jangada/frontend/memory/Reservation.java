package io.jangada.frontend.memory;

import org.jspecify.annotations.Nullable;

/**
 * Bytes of one kind that one owner holds in the account. Any change of size ends a wait. A closed
 * reservation stays empty, and reports every change as successful, since its call drops whatever it
 * still produces. Thread-safe.
 */
public final class Reservation implements AutoCloseable {
    final ClientMemory client;

    // Guarded by the account's lock.
    Quota quota;
    volatile long bytes;
    WaitQueue.@Nullable Waiter waiter;
    boolean closed;
    long resizedNanos;

    /** The order that has granted the bytes, if they were waited for. */
    WaitQueue.@Nullable Order servedBy;

    /** Whether its call can wait only briefly. Set before the first change of size. */
    boolean urgent;

    /** Called when the call's deadline ends a wait. Guarded by the owning call's lock. */
    CallMemory.@Nullable WaitListener deadlineListener;

    Reservation(ClientMemory client, Quota quota) {
        this.client = client;
        this.quota = quota;
    }

    public long bytes() {
        return bytes;
    }

    long bytesIn(Quota other) {
        return quota.equals(other) ? bytes : 0;
    }

    /** Returns false, and keeps the size, if there is no room. Shrinking always succeeds. */
    public boolean tryResize(long newBytes) {
        return client.account().resize(this, quota.kind, newBytes, null);
    }

    /** Like {@link #tryResize}, but also changes the kind. */
    boolean tryResizeAs(MemoryKind kind, long newBytes) {
        return client.account().resize(this, kind, newBytes, null);
    }

    /**
     * Returns true if the size has changed at once. Otherwise it changes when there is room.
     *
     * @param onGranted runs after a wait, on the thread that has made room and under the account's
     *     lock; it must only hand over to another thread
     */
    public boolean resizeOrWait(long newBytes, Runnable onGranted) {
        return client.account().resize(this, quota.kind, newBytes, onGranted);
    }

    /**
     * Like {@link #tryResize}, for memory that only saves time. It gets none that others may soon
     * need: at most a third of its kind may then be in use. A refusal disturbs no other holder.
     */
    public boolean tryResizeSpare(long newBytes) {
        MemoryAccount account = client.account();
        MemoryKind kind = quota.kind;
        long used = account.usedBytes(kind);
        return used - bytes + newBytes <= (used + account.freeBytes(kind)) / 3
                && account.waiterCount(kind) == 0
                && tryResize(newBytes);
    }

    /** Returns false if the reservation does not wait, for instance because it was just granted. */
    public boolean cancelWait() {
        return client.account().cancelWait(this);
    }

    /**
     * Like {@link #tryResize}, for memory that is already allocated, so that waiting would save
     * nothing. It passes the queue, and may overdraw its kind by a sixteenth of the account. A
     * failure is logged.
     */
    public boolean tryOverdraw(long newBytes) {
        boolean resized = client.account().overdraw(this, newBytes);
        if (!resized) {
            client.account().reportShortage(quota.kind);
        }
        return resized;
    }

    /** Lets a wait, if any, pass most of its queue. It is for owners that release soon. */
    public void expedite() {
        client.account().expedite(this);
    }

    /** Counts memory that cannot be refused, such as applied state. Others then get less. */
    public void forceResize(long newBytes) {
        client.account().force(this, newBytes, /* close= */ false);
    }

    /** Gives the bytes back. The reservation may grow again. */
    public void clear() {
        forceResize(0);
    }

    /** Returns whether others lack memory that this reservation holds. */
    public boolean isContended() {
        return bytes > 0 && client.account().isContended(this, null);
    }

    /** Like {@link #isContended}, but leaves out its client's other needs in the same quota. */
    boolean isContendedByOtherClients() {
        return bytes > 0 && client.account().isContended(this, client);
    }

    @Override
    public void close() {
        client.account().force(this, 0, /* close= */ true);
    }
}
