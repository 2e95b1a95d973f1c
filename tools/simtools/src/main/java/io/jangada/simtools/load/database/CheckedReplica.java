package io.jangada.simtools.load.database;

import io.jangada.database.Database;
import io.jangada.database.DurableDatabase;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.Operation;
import io.jangada.kv.Range;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Authorizer;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.store.ResultBudget;
import io.jangada.kv.store.Store;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.StateMachine;
import io.jangada.node.session.ResultCodec;
import io.jangada.raft.Bytes;
import io.jangada.sim.world.Cluster;
import io.jangada.simtools.load.DatabaseCase;
import io.jangada.simtools.load.EngineDatabase;
import io.jangada.simtools.load.ViolationReporter;
import io.jangada.simtools.model.DatabaseModel;
import io.jangada.simtools.model.StoreModel;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The product's database on one member, from one start to the next crash. Every result, and the
 * state after every batch of commands and every snapshot, is compared with the model.
 */
final class CheckedReplica implements EngineDatabase.Checker {
    /** The method by which both kinds of database apply a command within a budget. */
    private interface BudgetedApply {
        Result apply(long index, Bytes command, ResultBudget budget);
    }

    private final StateMachine<Result> database;
    private final BudgetedApply budgetedApply;
    private final Supplier<Store> store;
    private final Supplier<AuthStore> auth;
    private final Authorizer authorizer;
    private final ReferenceLog log;
    private final ViolationReporter reporter;
    private Predicate<Runnable> tryWithUnreadableValues = command -> false;
    private final List<Runnable> afterBatch = new ArrayList<>();
    private long appliedIndex;
    private boolean loadingSnapshot;
    private @Nullable SimWatchThread dispatcher;

    CheckedReplica(Database database, ReferenceLog log, ViolationReporter reporter) {
        this(database, database::apply, database::store, database::auth, log, reporter);
    }

    CheckedReplica(DurableDatabase database, ReferenceLog log, ViolationReporter reporter) {
        this(database, database::apply, database::store, database::auth, log, reporter);
    }

    private CheckedReplica(
            StateMachine<Result> database,
            BudgetedApply budgetedApply,
            Supplier<Store> store,
            Supplier<AuthStore> auth,
            ReferenceLog log,
            ViolationReporter reporter) {
        this.database = database;
        this.budgetedApply = budgetedApply;
        this.store = store;
        this.auth = auth;
        this.authorizer = new Authorizer(auth);
        this.log = log;
        this.reporter = reporter;
    }

    static CheckedReplica of(StateMachine<Result> machine) {
        return (CheckedReplica)
                (machine instanceof EngineDatabase onDisk ? onDisk.checker() : machine);
    }

    long appliedIndex() {
        return appliedIndex;
    }

    Store store() {
        return store.get();
    }

    /** The model at this member's applied index. */
    DatabaseModel model() {
        return log.at(appliedIndex);
    }

    /** The member's watch thread, which starts with the first watch. */
    SimWatchThread dispatcher(Cluster<Result> cluster) {
        if (dispatcher == null) {
            dispatcher = new SimWatchThread(store, cluster, reporter);
        }
        return dispatcher;
    }

    @Override
    public Result apply(long index, Bytes logEntry) {
        ReferenceLog.Entry entry = log.apply(index, logEntry);
        ResultBudget budget = entry.limit().newBudget();
        Result result = budgetedApply.apply(index, ReferenceLog.command(logEntry), budget);
        log.built(entry, result, budget);
        return result;
    }

    @Override
    public void applyWithoutResult(long index, Bytes logEntry) {
        ReferenceLog.Entry entry = log.apply(index, logEntry);
        Bytes command = ReferenceLog.command(logEntry);
        if (!entry.onlyReturnsValues()
                || !tryWithUnreadableValues.test(() -> applyDespiteDamage(index, command))) {
            database.applyWithoutResult(index, command);
        }
    }

    /** Builds a response that no client waits for, as each member does for a write in a session. */
    private void applyDespiteDamage(long index, Bytes command) {
        try {
            budgetedApply.apply(index, command, ResultBudget.unlimited().exceedOnCorruption());
        } catch (EngineException failure) {
            reporter.violation(
                    "J1",
                    "a member halts at index "
                            + index
                            + ", where only the response needs a damaged value");
        }
    }

    @Override
    public void useDamage(Predicate<Runnable> tryWithUnreadableValues) {
        this.tryWithUnreadableValues = tryWithUnreadableValues;
    }

    @Override
    public void clusterVersionRaised(int version) {
        database.clusterVersionRaised(version);
    }

    @Override
    public @Nullable ResultCodec<Result> resultCodec() {
        return database.resultCodec();
    }

    @Override
    public boolean maintain() {
        return database.maintain();
    }

    /** Whether compacted versions that no reader holds are still in memory. */
    boolean hasUnsweptVersions() {
        return store().collectGarbage(0);
    }

    @Override
    public void applied(long index) {
        database.applied(index);
        appliedIndex = index;
        compareState();
        if (loadingSnapshot) {
            compareHistory();
            reporter.count(DatabaseCase.HISTORY_CHECKED_AFTER_SNAPSHOT);
        }
        if (dispatcher != null) {
            dispatcher.storeChanged(loadingSnapshot);
        }
        loadingSnapshot = false;
        afterBatch.forEach(Runnable::run);
    }

    void afterEachBatch(Runnable listener) {
        afterBatch.add(listener);
    }

    @Override
    public void onOpened(long index) {
        appliedIndex = index;
        compareState();
        compareHistory();
    }

    @Override
    public void onRestoreStarted() {
        loadingSnapshot = true;
    }

    @Override
    public void onStoreReplaced() {
        compareState();
        compareHistory();
        if (dispatcher != null) {
            dispatcher.storeChanged(false);
        }
    }

    @Override
    public void onCrashed() {
        if (dispatcher != null) {
            dispatcher.stop();
        }
    }

    private void compareState() {
        StoreModel model = model().store();
        compare("the revision", store().revision(), model.revision());
        compare("the compaction revision", store().compactRevision(), model.compactRevision());
        compareKeys(model.revision());
        compare("the list of leases", store().leases(), model.leases());
        for (Lease lease : model.leases()) {
            compare(
                    "a lease's list of keys",
                    store().leasedKeys(lease.id()),
                    model.leased(lease.id()));
        }
        compare("the auth state", auth.get().state(), model().auth().state());
    }

    /** A snapshot or a stored state must hold every revision that is not compacted. */
    private void compareHistory() {
        StoreModel model = model().store();
        for (long at = Math.max(1, model.compactRevision()); at < model.revision(); at++) {
            compareKeys(at);
        }
    }

    private void compareKeys(long revision) {
        List<KeyValue> keys = model().store().keysAt(revision);
        // First, because a list of all keys would correct the counted index.
        comparePageCounts(revision, keys);
        Result found = store().range(Range.of(KeyRange.ALL).at(revision));
        compare(
                "the list of keys of revision " + revision,
                found instanceof Result.RangeResult range ? range.kvs() : found,
                keys);
    }

    /** The store counts a list's first page with its index, and the second from the first. */
    private void comparePageCounts(long revision, List<KeyValue> keys) {
        for (int page = 0; page < Math.min(2, keys.size()); page++) {
            KeyRange rest =
                    page == 0 ? KeyRange.ALL : KeyRange.from(keys.getFirst().key().successor());
            Result found = store().range(Range.of(rest).at(revision).limit(1));
            compare(
                    "the count of a page of revision " + revision,
                    found instanceof Result.RangeResult range ? range.count() : found,
                    (long) keys.size() - page);
        }
    }

    private void compare(String what, Object actual, Object model) {
        reporter.compare("I12", actual, model, "after index", appliedIndex, what);
    }

    /** Serves and checks a range or a read-only transaction. */
    void read(Caller caller, Operation operation, ResultLimit limit) {
        ResultBudget budget = limit.newBudget();
        Result result = authorizer.checkOperation(caller, operation, store());
        if (result == null) {
            result =
                    operation instanceof Txn txn
                            ? store().txn(txn, budget)
                            : store().range((Range) operation, budget);
        }
        Result expected = model().read(caller, operation);
        limit.check(reporter, List.of(caller, operation), result, budget, expected);
        ResultCoverage.count(reporter, expected);
        if (operation instanceof Range range
                && expected instanceof Result.RangeResult found
                && range.revision() > 0
                && range.revision() < found.revision()) {
            reporter.count(DatabaseCase.RANGE_AT_OLD_REVISION);
        }
    }

    /** Checks the decision whether {@code caller} may list the keys of a lease. */
    void readLease(Caller caller, long lease) {
        Refusal refusal = authorizer.checkLeaseRead(caller, List.of(lease), store());
        Refusal expected = model().authorizeLeaseRead(caller, lease);
        reporter.compare("I17", refusal, expected, "the refusal of lease", lease, "for", caller);
    }

    /** Makes and checks the decision whether {@code caller} may watch {@code keyRange}. */
    boolean authorizeWatch(Caller caller, KeyRange keyRange) {
        Refusal refusal = authorizer.checkWatch(caller, keyRange);
        Refusal expected = model().authorizeWatch(caller, keyRange);
        reporter.compare("I17", refusal, expected, "the refusal to watch", keyRange, "for", caller);
        return refusal == null;
    }

    @Override
    public @Nullable Image snapshot() {
        return database.snapshot();
    }

    @Override
    public long snapshotBytes() {
        return database.snapshotBytes();
    }

    @Override
    public Loader restorer() {
        onRestoreStarted();
        return database.restorer();
    }
}
