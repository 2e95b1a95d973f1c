package io.jangada.cli.revert;

import io.jangada.cli.pairs.PairMerge;
import io.jangada.cli.pairs.PairSource;
import io.jangada.cli.revert.RevertPrinter.SkipReason;
import io.jangada.client.KeyValue;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * Merges the keys at the base revision with the keys to go back to, prints their difference, and
 * divides its writes into transactions.
 */
final class RevertPlanner {

    /** Receives the writes in key order. */
    interface Plan {
        void add(KeyWrite write, boolean startsTransaction);
    }

    private final RevertOptions options;
    private final LiveLeases leases;
    private final RevertPrinter printer;
    private final RevertTotals totals;
    private final Plan plan;
    private long txnOps;
    private long txnBytes;

    RevertPlanner(
            RevertOptions options,
            LiveLeases leases,
            RevertPrinter printer,
            RevertTotals totals,
            Plan plan) {
        this.options = options;
        this.leases = leases;
        this.printer = printer;
        this.totals = totals;
        this.plan = plan;
    }

    void run(PairSource base, PairSource target) throws InterruptedException {
        PairMerge.run(
                base,
                target,
                (current, wanted) -> {
                    if (wanted == null) {
                        planDelete(Objects.requireNonNull(current));
                    } else {
                        planPut(current, wanted);
                    }
                });
    }

    private void planDelete(KeyValue current) {
        totals.deletes++;
        add(current, new KeyWrite(current.key(), current.modRevision(), null, 0), 0);
    }

    private void planPut(@Nullable KeyValue current, KeyValue wanted) {
        long modRevision = current == null ? 0 : current.modRevision();
        KeyWrite write = new KeyWrite(wanted.key(), modRevision, wanted.value(), wanted.lease());
        if (write.isSatisfiedBy(current)) {
            totals.unchanged++;
            return;
        }
        boolean leaseIsGone = leases.isGone(write.lease());
        if (leaseIsGone && current != null && current.value().equals(wanted.value())) {
            totals.unchanged++; // Its owner has written it again, and keeps its new lease.
        } else if (leaseIsGone && !options.detachLeases()) {
            totals.skipped++;
            printer.skipped(write, SkipReason.LEASE_GONE);
        } else {
            if (current == null) {
                totals.creates++;
            } else {
                totals.updates++;
            }
            add(
                    current,
                    leaseIsGone ? write.withoutLease() : write,
                    leaseIsGone ? write.lease() : 0);
        }
    }

    private void add(@Nullable KeyValue current, KeyWrite write, long goneLease) {
        printer.change(current, write, goneLease);
        boolean startsTransaction =
                txnOps == 0
                        || txnOps == options.txnOpsMax()
                        || txnBytes + write.requestBytes() > options.txnBytesMax();
        if (startsTransaction) {
            totals.plannedTransactions++;
            txnOps = 0;
            txnBytes = 0;
        }
        txnOps++;
        txnBytes += write.requestBytes();
        plan.add(write, startsTransaction);
    }
}
