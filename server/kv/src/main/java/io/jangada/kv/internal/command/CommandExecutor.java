package io.jangada.kv.internal.command;

import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Disarm;
import io.jangada.kv.Fork;
import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.kv.LeaseCheckpoint;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseKeeper;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Refusal;
import io.jangada.kv.RequestValidator;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.internal.disk.VersionStorage;
import io.jangada.kv.internal.lease.SortedLeases;
import io.jangada.kv.internal.mvcc.SizeAccounting;
import io.jangada.kv.internal.mvcc.StoreState;
import io.jangada.kv.internal.view.RevisionView;
import io.jangada.kv.internal.view.StoreHistory;
import io.jangada.kv.store.ResultBudget;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Checks and applies each command, then publishes its revision. Any thread may read the sizes. */
public final class CommandExecutor {
    private final StoreHistory history;
    private final VersionStorage storage;
    private final LeaseTable leases;
    private final RevisionWriter writer;
    private final SizeAccounting sizes;
    private final QuotaAlarm quotaAlarm;
    private final long compactedBytesAtStart;

    private volatile long bytes;
    private volatile long keys;
    private volatile long compactedBytes;

    public CommandExecutor(StoreHistory history, LeaseTable leases, StoreState state) {
        this.history = history;
        this.leases = leases;
        storage = history.storage();
        writer = new RevisionWriter(storage, leases, state.revision(), state.totals());
        quotaAlarm = new QuotaAlarm(state.full());
        sizes = writer.sizes();
        compactedBytesAtStart = sizes.compactedBytes();
        publish();
    }

    public Result apply(Command command, long quotaBytes, ResultBudget budget) {
        storage.startCommand();
        budget.startCommand();
        try {
            quotaAlarm.clearIfBelowQuota(bytes, quotaBytes);
            // Most commands are puts, and a switch over types costs each a call.
            Result result =
                    command instanceof Put put
                            ? put(put, quotaBytes, budget)
                            : execute(command, quotaBytes, budget);
            if (result != Refusal.NO_SPACE) {
                publish();
                quotaAlarm.clearIfBelowQuota(bytes, quotaBytes);
            }
            storage.endCommand();
            return result;
        } catch (RuntimeException failure) {
            budget.closePins();
            throw failure;
        }
    }

    private Result execute(Command command, long quotaBytes, ResultBudget budget) {
        return switch (command) {
            case Put put -> put(put, quotaBytes, budget);
            case DeleteRange delete -> writer.delete(delete, budget);
            case Txn txn -> write(txn, quotaBytes, budget);
            case Compact compact -> compact(compact.revision());
            case LeaseGrant grant -> grant(grant, quotaBytes);
            case LeaseRevoke revoke -> revoke(revoke);
            case LeaseKeeper keeper -> {
                leases.setKeeper(keeper.id());
                yield new Result.Done(history.revision());
            }
            case LeaseCheckpoint checkpoint -> checkpoint(checkpoint);
            case Fork fork -> fork(fork);
            case Disarm _ -> {
                quotaAlarm.disarm();
                yield new Result.Done(history.revision());
            }
        };
    }

    private void publish() {
        bytes = sizes.bytes() + leases.bytes();
        keys = sizes.keys();
        history.publish(writer.endCommand());
    }

    private Result put(Put put, long quotaBytes, ResultBudget budget) {
        if (quotaAlarm.rejects(SizeAccounting.cost(put.key(), put.value()), bytes, quotaBytes)) {
            return Refusal.NO_SPACE;
        }
        Refusal refusal = put.lease() == 0 ? null : checkLease(put);
        if (refusal == null && (put.ignoreValue() || put.ignoreLease())) {
            refusal = checkPrevious(put);
        }
        return refusal == null ? writer.put(put, budget) : refusal;
    }

    private Result write(Txn txn, long quotaBytes, ResultBudget budget) {
        if (quotaAlarm.rejects(QuotaAlarm.cost(txn), bytes, quotaBytes)) {
            return Refusal.NO_SPACE;
        }
        TxnPlan plan = TxnPlan.of(txn, writer.view());
        Refusal refusal = plan.check(this::check);
        return refusal == null
                ? plan.run(operation -> execute(operation, budget), writer::revision)
                : refusal;
    }

    /** Returns the reason to reject one operation on a transaction's path, or null. */
    private @Nullable Refusal check(Operation operation) {
        return switch (operation) {
            case Range range -> history.checkReadable(range.revision(), history.revision());
            case Put put -> {
                Refusal refusal = checkPrevious(put);
                yield refusal == null ? checkLease(put) : refusal;
            }
            case DeleteRange _, Txn _ -> null;
        };
    }

    private Result.Answer execute(Operation operation, ResultBudget budget) {
        return switch (operation) {
            case Range range -> {
                RevisionView now = writer.view();
                RevisionView view =
                        range.revision() > 0
                                ? new RevisionView(storage.reader(), range.revision())
                                : now;
                long revision = writer.revision();
                yield budget.tryRead(() ->
                                view.range(range, revision, history.compactRevision(), budget))
                        .orElseGet(() -> new Result.RangeResult(revision, List.of(), false, 0));
            }
            case Put put -> writer.put(put, budget);
            case DeleteRange delete -> writer.delete(delete, budget);
            case Txn ignored ->
                    throw new IllegalArgumentException(
                            "a nested transaction must be executed through its plan");
        };
    }

    private @Nullable Refusal checkPrevious(Put put) {
        return (put.ignoreValue() || put.ignoreLease()) && writer.liveVersion(put.key()) == null
                ? Refusal.KEY_NOT_FOUND
                : null;
    }

    private @Nullable Refusal checkLease(Put put) {
        return put.lease() == 0 || leases.has(put.lease()) ? null : Refusal.LEASE_NOT_FOUND;
    }

    private Result grant(LeaseGrant grant, long quotaBytes) {
        if (quotaAlarm.rejects(LeaseTable.OVERHEAD, bytes, quotaBytes)) {
            return Refusal.NO_SPACE;
        }
        if (grant.id() == 0 || leases.has(grant.id())) {
            return Refusal.LEASE_EXISTS;
        }
        leases.grant(grant.id(), Math.clamp(grant.ttl(), 1, RequestValidator.TTL_MAX));
        return new Result.Done(history.revision());
    }

    private Result revoke(LeaseRevoke revoke) {
        if (revoke.keeper() != 0 && !leases.isKeeper(revoke.keeper())) {
            return Refusal.NOT_KEEPER;
        }
        if (!leases.has(revoke.id(), revoke.lastGrant())) {
            return Refusal.LEASE_NOT_FOUND;
        }
        SortedLeases before = leases.all();
        try {
            writer.revoke(revoke.id());
        } catch (EngineException failure) {
            leases.undoRemove(before);
            throw failure;
        }
        return new Result.Done(writer.revision());
    }

    private Result checkpoint(LeaseCheckpoint checkpoint) {
        if (!leases.isKeeper(checkpoint.keeper())) {
            return Refusal.NOT_KEEPER;
        }
        for (LeaseCheckpoint.Remaining one : checkpoint.leases()) {
            if (leases.has(one.id(), checkpoint.lastGrant())) {
                leases.setRemaining(one.id(), one.seconds());
            }
        }
        return new Result.Done(history.revision());
    }

    private Result compact(long revision) {
        if (revision <= history.compactRevision()) {
            return Refusal.COMPACTED;
        }
        if (revision > history.revision()) {
            return Refusal.FUTURE_REVISION;
        }
        compactAt(history.histories().ceiling(revision));
        return new Result.CompactResult(history.revision());
    }

    private void compactAt(long revision) {
        writer.compact(revision);
        history.compact(revision);
        compactedBytes = sizes.compactedBytes() - compactedBytesAtStart;
    }

    private Result fork(Fork fork) {
        Histories before = history.histories();
        History parent = before.current();
        long current = history.revision();
        if (fork.cause() == History.Cause.FOUNDED
                ? parent != null
                : before.hasToken(fork.token())) {
            return new Result.Done(current);
        }
        long first = fork.firstRevision(current, before);
        long parentId = parent == null ? 0 : parent.id();
        begin(
                new History(
                        fork.id(),
                        parentId,
                        fork.token(),
                        current,
                        first,
                        fork.cause(),
                        fork.timeMillis()));
        return new Result.Done(first);
    }

    private void begin(History child) {
        Histories before = history.histories();
        if (before.all().size() == Histories.COUNT_MAX) {
            compactAt(Math.max(history.compactRevision(), before.all().getFirst().firstRevision()));
        }
        storage.saveHistories(before.with(child));
        if (child.firstRevision() > history.revision()) {
            writer.skipTo(child.firstRevision());
            history.markJump(child.firstRevision());
        }
    }

    public RevisionImporter importer() {
        return new RevisionImporter(history, leases, writer, this::begin, this::publish);
    }

    /** What a commit records between two commands. */
    public StoreState state() {
        return new StoreState(
                history.revision(),
                history.compactRevision(),
                history.keyOrderUntil(),
                quotaAlarm.isFull(),
                sizes.totals(),
                leases.keeper(),
                leases.grants(),
                leases.count());
    }

    public long bytes() {
        return bytes;
    }

    public long compactedBytes() {
        return compactedBytes;
    }

    public long keys() {
        return keys;
    }

    public boolean isFull() {
        return quotaAlarm.isFull();
    }
}
