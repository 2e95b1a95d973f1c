package io.jangada.simtools.locks;

import io.jangada.database.Database;
import io.jangada.database.lock.PendingClaims;
import io.jangada.kv.Result;
import io.jangada.kv.store.ResultBudget;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.StateMachine;
import io.jangada.raft.Bytes;
import io.jangada.simtools.load.ObservedLoader;

/** The state machine of one process, which shows its commands to its pending claims. */
final class LockProcess implements StateMachine<Result> {
    final Database database = new Database();
    final PendingClaims claims;

    /** Counts the restored snapshots, each of which hides the commands that it contains. */
    int restores;

    LockProcess(long random) {
        claims = new PendingClaims(random);
    }

    @Override
    public Result apply(long index, Bytes command) {
        return apply(index, command, ResultBudget.unlimited());
    }

    @Override
    public void applyWithoutResult(long index, Bytes command) {
        apply(index, command, ResultBudget.none());
    }

    private Result apply(long index, Bytes command, ResultBudget budget) {
        Result result = database.apply(index, command, budget);
        claims.onApplied(command, result);
        return result;
    }

    @Override
    public void applied(long index) {
        database.applied(index);
        claims.onBatchApplied();
    }

    @Override
    public void clusterVersionRaised(int version) {
        database.clusterVersionRaised(version);
    }

    @Override
    public Image snapshot() {
        return database.snapshot();
    }

    @Override
    public Loader restorer() {
        return new ObservedLoader(database.restorer(), () -> restores++);
    }
}
