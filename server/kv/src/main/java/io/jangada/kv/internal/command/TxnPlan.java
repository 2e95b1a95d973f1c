package io.jangada.kv.internal.command;

import io.jangada.kv.Compare;
import io.jangada.kv.Operation;
import io.jangada.kv.Range;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.internal.view.RevisionView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The execution path of a transaction: the branch that its compares chose, and likewise for each
 * nested transaction on that branch. All compares see the store as it was before the transaction.
 */
record TxnPlan(boolean succeeded, List<Operation> operations, List<TxnPlan> nested) {

    static TxnPlan of(Txn txn, RevisionView before) {
        return of(txn, RangeCompares.of(txn, before));
    }

    private static TxnPlan of(Txn txn, Predicate<Compare> holds) {
        boolean succeeded = true;
        for (int i = 0; succeeded && i < txn.compares().size(); i++) {
            succeeded = holds.test(txn.compares().get(i));
        }
        List<Operation> operations = succeeded ? txn.success() : txn.failure();
        List<TxnPlan> nested = new ArrayList<>();
        for (int i = 0; i < operations.size(); i++) {
            if (operations.get(i) instanceof Txn inner) {
                nested.add(of(inner, holds));
            }
        }
        return new TxnPlan(succeeded, operations, nested);
    }

    /**
     * The first rejection by {@code rule} along the path, in execution order; null if there is
     * none.
     */
    @Nullable Refusal check(Function<Operation, @Nullable Refusal> rule) {
        int next = 0;
        for (int i = 0; i < operations.size(); i++) {
            Operation operation = operations.get(i);
            Refusal refusal =
                    operation instanceof Txn
                            ? nested.get(next++).check(rule)
                            : rule.apply(operation);
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    /** Executes the path. {@code step} is never called with a nested transaction. */
    Result.TxnResult run(Function<Operation, Result.Answer> step, LongSupplier revision) {
        Result.Answer[] answers = new Result.Answer[operations.size()];
        int next = 0;
        for (int i = 0; i < answers.length; i++) {
            Operation operation = operations.get(i);
            answers[i] =
                    operation instanceof Txn
                            ? nested.get(next++).run(step, revision)
                            : step.apply(operation);
        }
        return new Result.TxnResult(revision.getAsLong(), succeeded, List.of(answers));
    }

    /** The oldest revision that the path reads, at most {@code current}. */
    long oldestRead(long current) {
        long oldest = current;
        for (Operation operation : operations) {
            if (operation instanceof Range range && range.revision() > 0) {
                oldest = Math.min(oldest, range.revision());
            }
        }
        return oldest;
    }
}
