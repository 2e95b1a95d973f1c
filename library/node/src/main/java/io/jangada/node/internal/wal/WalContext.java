package io.jangada.node.internal.wal;

import io.jangada.node.internal.budget.MemberBudget;
import io.jangada.node.internal.disk.StorageId;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Limits;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * What all parts of a started WAL share.
 *
 * @param failed atomic because any lane may fail, and only one failure may be reported
 */
public record WalContext(
        Disk disk,
        Limits limits,
        OpenedWal opened,
        WalListener listener,
        LongSupplier nanoTime,
        AtomicBoolean failed) {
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
