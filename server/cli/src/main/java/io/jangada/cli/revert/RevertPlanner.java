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

    void run(KeySelection keys, PairSource base, PairSource target) throws InterruptedException {
        printer.flush(); // The heading, since the first difference can take long.
        PairMerge.run(
                base,
                target,
                (current, wanted) -> {
                    KeyValue either = Objects.requireNonNull(current == null ? wanted : current);
                    if (!keys.contains(either.key())) {
                        return;
                    }
                    if (current != null && options.onlyDeleted()) {
                        totals.unchanged++;
                    } else if (wanted == null) {
                        totals.deletes++;
                        add(either, new KeyWrite(either.key(), either.modRevision(), null, 0), 0);
                    } else {
                        planPut(current, wanted);
                    }
                });
    }

    private void planPut(@Nullable KeyValue current, KeyValue wanted) {
        long modRevision = current == null ? 0 : current.modRevision();
        KeyWrite write = new KeyWrite(wanted.key(), modRevision, wanted.value(), wanted.lease());
        boolean isSatisfied = write.isSatisfiedBy(current);
        boolean leaseIsGone = !isSatisfied && leases.isGone(write.lease());
        // A key that its owner has written again keeps its new lease.
        if (isSatisfied
                || (leaseIsGone && current != null && current.value().equals(wanted.value()))) {
            totals.unchanged++;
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
