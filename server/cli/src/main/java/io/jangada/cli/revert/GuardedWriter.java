package io.jangada.cli.revert;

import io.jangada.cli.revert.RevertPrinter.SkipReason;
import io.jangada.cli.text.CommandException;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Operation;
import io.jangada.client.Result;

import java.util.ArrayList;
import java.util.List;

/**
 * Writes transactions that succeed only if all their keys have the mod revisions of the base
 * revision. Otherwise the same transaction reads the keys, and the writer sends it again without
 * those that have changed. This also makes a transaction safe to repeat.
 */
record GuardedWriter(
        Client client,
        RevertOptions options,
        DeletedKeys deleted,
        RevertPrinter printer,
        RevertTotals totals) {
    /** How often a transaction is sent while its outcome stays unknown. */
    private static final int ATTEMPTS_MAX = 3;

    void write(List<KeyWrite> writes) throws InterruptedException {
        List<KeyWrite> pending = new ArrayList<>();
        for (KeyWrite write : writes) {
            if (write.baseModRevision() == 0 && deleted.contains(write.key())) {
                skip(write, SkipReason.CHANGED);
            } else {
                pending.add(write);
            }
        }
        while (!pending.isEmpty()) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            try {
                pending = attempt(pending);
            } catch (CallException.Failed rejected) {
                pending = recover(pending, rejected);
            }
        }
    }

    /** Returns the writes that remain to be done. */
    private List<KeyWrite> attempt(List<KeyWrite> writes) {
        Result.Txn result =
                send(
                        new Operation.Txn(
                                writes.stream().map(KeyWrite::guard).toList(),
                                writes.stream().map(KeyWrite::operation).toList(),
                                writes.stream().map(KeyWrite::read).toList()));
        if (result.succeeded()) {
            totals.reverted += writes.size();
            totals.transactions++;
            totals.revision = result.header().revision();
            return List.of();
        }
        List<KeyWrite> remaining = new ArrayList<>();
        for (int i = 0; i < writes.size(); i++) {
            KeyWrite write = writes.get(i);
            List<KeyValue> found = ((Result.Get) result.results().get(i)).kvs();
            KeyValue current = found.isEmpty() ? null : found.getFirst();
            if ((current == null ? 0 : current.modRevision()) == write.baseModRevision()) {
                remaining.add(write);
            } else if (write.isSatisfiedBy(current)) {
                totals.alreadyReverted++;
            } else {
                skip(write, SkipReason.CHANGED);
            }
        }
        if (remaining.size() == writes.size()) {
            throw new CommandException("the server failed a comparison of keys that are unchanged");
        }
        return remaining;
    }

    private Result.Txn send(Operation.Txn txn) {
        for (int attempt = 1; ; attempt++) {
            try {
                return client.txn(txn);
            } catch (CallException.OutcomeUnknown unknown) {
                if (attempt == ATTEMPTS_MAX) {
                    throw unknown;
                }
            }
        }
    }

    /** Returns the writes to try again after a rejection, or throws. */
    private List<KeyWrite> recover(List<KeyWrite> writes, CallException.Failed rejected) {
        String message = String.valueOf(rejected.getMessage());
        if (message.contains("requested lease not found")) {
            List<KeyWrite> remaining = withoutGoneLeases(writes);
            if (!remaining.equals(writes)) {
                return remaining;
            }
        } else if (message.contains("too many operations")) {
            throw new CommandException(
                    "the server rejects a transaction of %d keys; set --max-txn-ops to the server's"
                                    .formatted(writes.size())
                            + " value");
        } else if (message.contains("request is too large")
                || message.contains("larger than max")) {
            if (writes.size() == 1) {
                skip(writes.getFirst(), SkipReason.TOO_LARGE);
                return List.of();
            }
            long bytes = writes.stream().mapToLong(KeyWrite::requestBytes).sum();
            throw new CommandException(
                    ("the server rejects a transaction of about %d bytes; set --max-txn-bytes"
                                    + " below the server's --max-request-bytes")
                            .formatted(bytes));
        }
        throw rejected;
    }

    /** Handles the leases that have ended since the difference was computed. */
    private List<KeyWrite> withoutGoneLeases(List<KeyWrite> writes) {
        List<KeyWrite> remaining = new ArrayList<>();
        for (KeyWrite write : writes) {
            if (!write.isLeaseGone(client)) {
                remaining.add(write);
            } else if (options.detachLeases()) {
                printer.detached(write);
                remaining.add(write.withoutLease());
            } else {
                skip(write, SkipReason.LEASE_GONE);
            }
        }
        return remaining;
    }

    private void skip(KeyWrite write, SkipReason reason) {
        totals.skipped++;
        printer.skipped(write, reason);
    }
}
