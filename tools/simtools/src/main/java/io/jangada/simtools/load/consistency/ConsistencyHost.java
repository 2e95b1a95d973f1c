package io.jangada.simtools.load.consistency;

import io.jangada.database.DurableDatabase;
import io.jangada.database.StoreImage;
import io.jangada.database.consistency.CheckHost;
import io.jangada.database.consistency.CheckPolicy;
import io.jangada.database.consistency.CheckResult;
import io.jangada.database.consistency.ConsistencyChecker;
import io.jangada.database.consistency.StoreTrust;
import io.jangada.kv.Result;
import io.jangada.node.ReadMode;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.cluster.CatchUpRaces;
import io.jangada.sim.internal.cluster.HostProcess;
import io.jangada.simtools.load.ConsistencyCase;
import io.jangada.simtools.load.SimThread;
import io.jangada.simtools.load.ViolationReporter;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.TreeSet;

/**
 * Runs the product's {@link ConsistencyChecker} in one process as the server does, and reports what
 * it does to the checks.
 */
final class ConsistencyHost implements CheckHost {
    private static final long READ_PAUSE_NANOS = 20_000_000;
    private static final String SNAPSHOT_PREFIX = "snapshot-";

    /** What a host keeps across its processes. */
    static final class Persistent {
        final AlarmCheck alarmCheck;

        /** Stands for the file in which the server keeps the alarm. */
        long savedAlarm;

        /** Whether the store that was discarded last held exactly the commands of the log. */
        boolean discardedFaithfulStore;

        Persistent(ViolationReporter reporter) {
            this.alarmCheck = new AlarmCheck(reporter);
        }
    }

    private final ConsistencyLoad load;
    private final ViolationReporter reporter;
    private final Persistent persistent;
    private final AlarmCheck alarmCheck;
    private final HostProcess<Result> process;
    private final DurableDatabase database;
    private final VerdictCheck verdictCheck;
    private final ConsistencyChecker checker;
    private final SimThread thread;

    /** The checks since whose snapshot the store has been pinned without a break. */
    private final TreeSet<Long> pinnedChecks = new TreeSet<>();

    private boolean hashing;

    /** Whether this process has built the whole store from the log, without a fault. */
    boolean faithful;

    private boolean excusedFromRebuild;

    ConsistencyHost(
            ConsistencyLoad load,
            Persistent persistent,
            HostProcess<Result> process,
            DurableDatabase database,
            Choice choice) {
        this.load = load;
        this.reporter = load.reporter;
        this.persistent = persistent;
        this.alarmCheck = persistent.alarmCheck;
        this.process = process;
        this.database = database;
        this.verdictCheck = new VerdictCheck(process.id(), load.censuses, reporter);
        CheckPolicy policy = drawPolicy(choice, load.setup.core().electionTimeoutMin());
        this.checker =
                new ConsistencyChecker(
                        process.id(), policy, persistent.savedAlarm, process.clockNanos());
        this.thread = new SimThread(process, choice, this::doWork);
        alarmCheck.onStarted(policy.atStart());
        alarmCheck.check(process.id(), checker.trust());
        thread.wake();
        process.after(0, this::readUntilCaughtUp);
    }

    /** A member has caught up only once a linearizable read has succeeded. */
    private void readUntilCaughtUp() {
        if (hasCaughtUp()) {
            thread.wake();
        } else {
            var _ =
                    process.member()
                            .read(ReadMode.READ_INDEX)
                            .thenRun(
                                    () -> process.after(READ_PAUSE_NANOS, this::readUntilCaughtUp));
        }
    }

    /** A store has a few kilobytes, so the slowest members need seconds for a hash. */
    private static CheckPolicy drawPolicy(Choice choice, long electionTimeoutNanos) {
        Duration unit = Duration.ofNanos(electionTimeoutNanos);
        return new CheckPolicy(
                unit.multipliedBy(choice.between(2, 8)),
                unit.multipliedBy(choice.below(3)),
                choice.happens(0.5),
                unit.multipliedBy(choice.between(1, 5)),
                choice.spread(1_000, 100_000));
    }

    ServerId id() {
        return process.id();
    }

    ConsistencyChecker checker() {
        return checker;
    }

    /** Whether the member was outvoted in a situation in which a rebuild cannot succeed. */
    boolean isExcusedFromRebuild() {
        return excusedFromRebuild && checker.trust() == StoreTrust.OUTVOTED;
    }

    boolean hasSavedAlarm() {
        return persistent.savedAlarm > 0;
    }

    /** Whether the snapshot of a check before {@code index} may still be open. */
    boolean pinsCheckBefore(long index) {
        return pinnedChecks.lower(index) != null;
    }

    /** Applies a command that {@link ConsistencyChecker#matches}. */
    void apply(long index, Bytes command) {
        if (command.equals(ConsistencyChecker.disarmCommand(0))
                || command.equals(ConsistencyChecker.disarmCommand(id().value()))) {
            alarmCheck.onDisarmApplied(index);
        }
        checker.apply(index, command, () -> snapshot(index));
        thread.wake();
    }

    private StoreImage snapshot(long index) {
        verdictCheck.onSnapshot(index, StoreContents.of(database), load.injector.hasStruck());
        alarmCheck.onRequestHashed(index);

        StoreImage snapshot = database.snapshot();
        hashing = true;
        pinnedChecks.add(index);
        // This only registers a callback for the moment at which the store has no pin.
        database.store().retire(() -> pinnedChecks.remove(index));
        return snapshot;
    }

    void onRestored() {
        if (hashing) {
            reporter.count(ConsistencyCase.RESTORED_DURING_HASH);
        }
        if (alarmCheck.isRaised()) {
            reporter.count(ConsistencyCase.RESTORED_WITH_ALARM);
        }
        hashing = false;
        faithful = false;
        verdictCheck.onRestored();
        checker.restored();
        thread.wake();
    }

    private long doWork() {
        long idleNanos = checker.doWork(this, process.clockNanos());
        if (members().all().size() <= 1) {
            alarmCheck.excuseStartCheck();
        }
        alarmCheck.check(id(), checker.trust());
        return idleNanos;
    }

    @Override
    public Members members() {
        return process.member().members();
    }

    @Override
    public boolean isLeader() {
        return process.member().status().role() == Standing.LEADER;
    }

    @Override
    public boolean hasCaughtUp() {
        return process.member().hasCaughtUp();
    }

    @Override
    public long compactRevision() {
        return database.store().compactRevision();
    }

    @Override
    public void propose(Bytes command) {
        if (hashing) {
            // The verdict on this hash may still wait for the reports of slower members.
            process.world().find(CatchUpRaces.class).ifPresent(races -> races.provokeRestore(id()));
        }
        hashing = false; // The checker proposes nothing during a hash, and a report at its end.
        if (!load.hasEnded()) {
            var _ = process.member().propose(command);
        }
    }

    @Override
    public void saveAlarm(long checkIndex) {
        process.trace("saves the alarm of entry " + checkIndex);
        persistent.savedAlarm = checkIndex;
    }

    @Override
    public boolean tryRebuild(CheckResult result) {
        verdictCheck.onRebuildRequested(result.index());
        ConsistencyCase obstacle = rebuildObstacle();
        excusedFromRebuild = obstacle != null;
        if (obstacle != null) {
            reporter.count(obstacle);
            return false;
        }
        // The member would restore its own full snapshot, which may hold the same difference.
        if (!database.hasStoredState()
                || process.files().stream().anyMatch(ConsistencyHost::isFullSnapshot)) {
            reporter.count(ConsistencyCase.REBUILD_POSTPONED);
            return false;
        }
        process.after(
                0,
                () -> {
                    reporter.count(ConsistencyCase.REBUILT);
                    persistent.discardedFaithfulStore = faithful;
                    process.restartWithoutState();
                });
        return true;
    }

    /** A complete snapshot's name has only its index and term, in hexadecimal, after the prefix. */
    private static boolean isFullSnapshot(String file) {
        return file.startsWith(SNAPSHOT_PREFIX)
                && file.chars()
                        .skip(SNAPSHOT_PREFIX.length())
                        .allMatch(c -> c == '-' || Character.digit(c, 16) >= 0);
    }

    /**
     * Returns the reason why a rebuild would not give this member the majority's store, or null.
     */
    private @Nullable ConsistencyCase rebuildObstacle() {
        // Recovery refuses a lost state whenever there is one voter, even if that is another
        // member.
        if (members().voters().size() == 1 && !members().isJoint()) {
            return ConsistencyCase.OUTVOTED_BY_SOLE_VOTER;
        }
        // The majority has diverged. Without writes, the member never compacts the log that it
        // replays.
        if (load.isStopped() && faithful && persistent.discardedFaithfulStore) {
            return ConsistencyCase.REBUILD_REPEATS_OWN_LOG;
        }
        return null;
    }

    @Override
    public void checked(CheckResult result) {
        process.trace(result);
        verdictCheck.onVerdict(result, members());
        alarmCheck.onVerdict(result);
    }

    @Override
    public void startCheckSkipped() {
        reporter.count(ConsistencyCase.START_CHECK_SKIPPED);
        alarmCheck.excuseStartCheck();
    }
}
