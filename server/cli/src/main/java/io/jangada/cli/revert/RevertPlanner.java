package io.jangada.cli.revert;

import io.jangada.cli.pairs.PairMerge;
import io.jangada.cli.pairs.PairSource;
import io.jangada.cli.revert.RevertPrinter.SkipReason;
import io.jangada.client.Client;
import io.jangada.client.KeyValue;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Merges the keys at the base revision with the keys to go back to, prints their difference, and
 * divides its writes into transactions.
 */
final class RevertPlanner {
    private static final int CACHED_LEASES_MAX = 10_000;

    private final Client client;
    private final RevertOptions options;
    private final RevertPrinter printer;
    private final RevertTotals totals;
    private final Consumer<List<KeyWrite>> plan;
    private final Map<Long, Boolean> goneLeases = new HashMap<>();
    private final List<KeyWrite> txn = new ArrayList<>();
    private long txnBytes;

    RevertPlanner(
            Client client,
            RevertPrinter printer,
            RevertTotals totals,
            Consumer<List<KeyWrite>> plan) {
        this.client = client;
        this.options = printer.options();
        this.printer = printer;
        this.totals = totals;
        this.plan = plan;
    }

    void run(KeySelection keys, PairSource base, PairSource target) throws InterruptedException {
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
        endTransaction();
    }

    private void planPut(@Nullable KeyValue current, KeyValue wanted) {
        long modRevision = current == null ? 0 : current.modRevision();
        KeyWrite write = new KeyWrite(wanted.key(), modRevision, wanted.value(), wanted.lease());
        boolean isSatisfied = write.isSatisfiedBy(current);
        if (goneLeases.size() >= CACHED_LEASES_MAX) {
            goneLeases.clear();
        }
        boolean leaseIsGone =
                !isSatisfied
                        && goneLeases.computeIfAbsent(
                                write.lease(), _ -> write.isLeaseGone(client));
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
        if (txn.size() == options.txnOpsMax()
                || txnBytes + write.requestBytes() > options.txnBytesMax()) {
            endTransaction();
        }
        txn.add(write);
        txnBytes += write.requestBytes();
    }

    private void endTransaction() {
        if (!txn.isEmpty()) {
            totals.plannedTransactions++;
            plan.accept(txn);
            txn.clear();
            txnBytes = 0;
        }
    }
}
