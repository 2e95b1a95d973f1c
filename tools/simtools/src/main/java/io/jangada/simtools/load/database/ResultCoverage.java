package io.jangada.simtools.load.database;

import io.jangada.kv.KeyRange;
import io.jangada.kv.LeaseCheckpoint;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.auth.AuthStore;
import io.jangada.simtools.load.DatabaseCase;
import io.jangada.simtools.load.ViolationReporter;
import io.jangada.simtools.model.DatabaseModel;
import io.jangada.simtools.model.StoreModel;

/** Counts the {@link DatabaseCase}s that the model's results show. */
final class ResultCoverage {
    private ResultCoverage() {}

    static void count(
            ViolationReporter reporter,
            ModelProposal proposal,
            DatabaseModel before,
            DatabaseModel.Step step) {
        count(reporter, step.result());
        if (step.result() instanceof Refusal
                || !(proposal instanceof ModelProposal.OfStore(var caller, var command))) {
            return;
        }
        StoreModel after = step.next().store();
        int changes =
                after.events(KeyRange.ALL, before.store().revision() + 1, after.revision()).size();
        if (command instanceof Txn && changes > 1) {
            reporter.count(DatabaseCase.TRANSACTION_CHANGED_SEVERAL_KEYS);
        } else if (command instanceof LeaseRevoke && changes > 0) {
            reporter.count(DatabaseCase.LEASE_REVOKED_WITH_KEYS);
        } else if (command instanceof LeaseCheckpoint) {
            reporter.count(DatabaseCase.LEASE_CHECKPOINT);
        }
        boolean ordinaryUser = !caller.name().isEmpty() && !caller.name().equals(AuthStore.ROOT);
        if (before.auth().isEnabled() && ordinaryUser && changes > 0) {
            reporter.count(DatabaseCase.USER_WAS_AUTHORIZED);
        }
    }

    static void count(ViolationReporter reporter, Result result) {
        switch (result) {
            case Result.RangeResult range when range.more() ->
                    reporter.count(DatabaseCase.RANGE_CUT_BY_LIMIT);
            case Result.DeleteResult delete when delete.prevs().size() > 1 ->
                    reporter.count(DatabaseCase.DELETE_RETURNED_SEVERAL_KEYS);
            case Result.TxnResult txn -> {
                if (txn.results().stream().anyMatch(Result.TxnResult.class::isInstance)) {
                    reporter.count(DatabaseCase.NESTED_TRANSACTION_RAN);
                }
            }
            case Result.CompactResult ignored -> reporter.count(DatabaseCase.COMPACTION);
            case Refusal.COMPACTED -> reporter.count(DatabaseCase.REVISION_WAS_COMPACTED);
            case Refusal.NOT_KEEPER -> reporter.count(DatabaseCase.STALE_LEASE_KEEPER_REFUSED);
            case Refusal.PERMISSION_DENIED -> reporter.count(DatabaseCase.PERMISSION_DENIED);
            case Refusal.OLD_AUTH_REVISION -> reporter.count(DatabaseCase.AUTH_REVISION_WAS_STALE);
            default -> {}
        }
    }
}
