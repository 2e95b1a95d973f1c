package io.jangada.kv.internal.command;

import io.jangada.kv.Operation;
import io.jangada.kv.Range;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.internal.disk.VersionReader;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.view.RevisionView;
import io.jangada.kv.internal.view.StoreHistory;
import io.jangada.kv.store.ResultBudget;

import org.jspecify.annotations.Nullable;

/** Executes ranges and read-only transactions under a pin, on any thread. */
public record QueryExecutor(StoreHistory history) {
    public Result range(VersionReader reader, Range range, ResultBudget budget) {
        if (range.revision() <= 0) {
            try (RevisionPin now = history.pin()) {
                return new RevisionView(reader, now.revision())
                        .range(range, now.revision(), budget);
            }
        }
        long current = history.revision();
        Refusal refusal = history.checkReadable(range.revision(), current);
        if (refusal != null) {
            return refusal;
        }
        try (RevisionPin pinned = history.tryPin(range.revision())) {
            return pinned == null
                    ? Refusal.COMPACTED
                    : new RevisionView(reader, range.revision()).range(range, current, budget);
        }
    }

    public Result txn(VersionReader reader, Txn txn, ResultBudget budget) {
        if (!txn.isReadOnly()) {
            throw new IllegalArgumentException(
                    "the transaction is not read-only; apply it as a command");
        }
        try (RevisionPin now = history.pin()) {
            long current = now.revision();
            TxnPlan plan = TxnPlan.of(txn, new RevisionView(reader, current));
            Refusal refusal = plan.check(operation -> checkReadable(operation, current));
            if (refusal != null) {
                return refusal;
            }
            // Pinning the oldest revision that is read protects the later ones too.
            try (RevisionPin oldest = history.tryPin(plan.oldestRead(current))) {
                return oldest == null
                        ? Refusal.COMPACTED
                        : plan.run(
                                operation -> read(reader, operation, now, budget), () -> current);
            }
        } catch (RuntimeException failure) {
            budget.closePins(); // Those of the earlier ranges.
            throw failure;
        }
    }

    private @Nullable Refusal checkReadable(Operation operation, long current) {
        return operation instanceof Range range
                ? history.checkReadable(range.revision(), current)
                : null;
    }

    private static Result.Answer read(
            VersionReader reader, Operation operation, RevisionPin now, ResultBudget budget) {
        if (!(operation instanceof Range range)) {
            throw new IllegalArgumentException("a read-only transaction may contain only ranges");
        }
        long at = range.revision() > 0 ? range.revision() : now.revision();
        return new RevisionView(reader, at).range(range, now.revision(), budget);
    }
}
