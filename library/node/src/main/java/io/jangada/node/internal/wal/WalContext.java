package io.jangada.node.internal.wal;

import io.jangada.node.internal.budget.MemberBudget;
import io.jangada.node.internal.disk.NoSpaceBackoff;
import io.jangada.node.internal.disk.StorageId;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Limits;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * What all parts of a started WAL share.
 *
 * @param failed atomic because any lane may fail, and only one failure may be reported
 * @param refusals how many parts wait for free space
 */
public record WalContext(
        Disk disk,
        Limits limits,
        OpenedWal opened,
        WalListener listener,
        LongSupplier nanoTime,
        AtomicBoolean failed,
        AtomicInteger refusals) {
    /** The longest delay between two attempts on a full disk. */
    private static final long BACKOFF_MAX_NANOS = 4_000_000_000L;

    public WalContext(
            Disk disk,
            Limits limits,
            OpenedWal opened,
            WalListener listener,
            LongSupplier nanoTime) {
        this(disk, limits, opened, listener, nanoTime, new AtomicBoolean(), new AtomicInteger());
    }

    NoSpaceBackoff newBackoff() {
        return new NoSpaceBackoff(nanoTime, BACKOFF_MAX_NANOS, refusals);
    }

    public StorageId storageId() {
        return opened.storageId();
    }

    public MemberBudget budget() {
        return listener instanceof MemberBudget.Carrier carrier
                ? carrier.budget()
                : MemberBudget.UNSHARED;
    }

    public long now() {
        return nanoTime.getAsLong();
    }

    public boolean hasFailed() {
        return failed.get();
    }

    /** Stops the WAL for good, and reports its first failure to the listener. */
    public void fail(String what, Throwable cause) {
        if (!failed.getAndSet(true)) {
            listener.failed(what, cause);
        }
    }
}
