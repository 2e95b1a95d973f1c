package io.jangada.simtools.standby;

import io.jangada.database.DurableDatabase;
import io.jangada.database.internal.engine.MirrorRecords;
import io.jangada.kv.Event;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Result;
import io.jangada.kv.store.ResultBudget;
import io.jangada.kv.store.Store;
import io.jangada.kv.watch.Watcher;
import io.jangada.kv.watch.Watches;
import io.jangada.node.Outcome;
import io.jangada.node.internal.runtime.Agent;
import io.jangada.raft.Bytes;
import io.jangada.raft.Standing;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.cluster.HostProcess;
import io.jangada.simtools.load.EngineDatabase;
import io.jangada.simtools.load.SimThread;
import io.jangada.standby.follow.FollowContext;
import io.jangada.standby.follow.SourceFollower;
import io.jangada.standby.follow.SourceReadBarrier;
import io.jangada.standby.follow.StandbyHost;
import io.jangada.standby.state.StandbyCodec;
import io.jangada.standby.state.StandbyCommand;
import io.jangada.standby.state.StandbyMachine;
import io.jangada.standby.state.StandbyState;
import io.jangada.standby.state.StandbyState.Phase;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** One process of a member of the standby, assembled as the server does it. */
final class StandbyProcess implements EngineDatabase.Checker, StandbyHost {
    /** Longer than any run, so that a missing wake-up shows. */
    private static final long IDLE_MAX_NANOS = Duration.ofDays(1).toNanos();

    final StandbyMachine machine;
    private final StandbyLoad load;
    private final DurableDatabase database;
    private final BackupShadow backup;
    private @Nullable Parts agents;
    private long checkedRevision;

    /** The store at the last check, if authentication was on. */
    private @Nullable Store restrictedStore;

    /** What runs beside the member. */
    private final class Parts {
        final HostProcess<Result> process;
        final SimThread followerThread;
        final SimThread barrierThread;
        final SourceFollower follower;
        final SourceReadBarrier barrier;

        Parts(HostProcess<Result> process, Choice choice) {
            this.process = process;
            FollowContext context =
                    new FollowContext(
                            StandbyProcess.this,
                            machine,
                            load,
                            process::clockNanos,
                            () -> wallClock(process),
                            choice::bits,
                            load.pieceBytes);
            followerThread = new SimThread(process, choice, () -> doWork(follower()));
            barrierThread = new SimThread(process, choice, () -> doWork(barrier()));
            follower = new SourceFollower(context, followerThread::wake);
            barrier = new SourceReadBarrier(context, barrierThread::wake);
        }
    }

    StandbyProcess(StandbyLoad load, DurableDatabase database) {
        this.load = load;
        this.database = database;
        this.machine = new StandbyMachine(database);
        this.backup = new BackupShadow(database);
    }

    private static long doWork(Agent agent) {
        return agent.doWork() ? 0 : agent.patience(IDLE_MAX_NANOS);
    }

    /** The hosts' clocks differ by days. */
    private static Instant wallClock(HostProcess<?> process) {
        return Instant.ofEpochSecond(1_000_000, process.clockNanos());
    }

    /** A promoted cluster watches its old source for a day, by its leader's clock. */
    boolean isDayAfterPromotion() {
        return wallClock(agents().process).toEpochMilli() - machine.state().promotion().timeMillis()
                >= Duration.ofDays(1).toMillis();
    }

    private Parts agents() {
        return Objects.requireNonNull(agents);
    }

    SourceFollower follower() {
        return agents().follower;
    }

    SourceReadBarrier barrier() {
        return agents().barrier;
    }

    /** The deletion of a piece may be in a commit that the store still holds back. */
    MirrorRecords records() {
        machine.store().writeCommits();
        return Objects.requireNonNull(database.mirror().records());
    }

    @Override
    public void onStarted(HostProcess<Result> process) {
        agents = new Parts(process, load.choice);
        load.processes.put(process.id(), this);
        agents.followerThread.wake();
    }

    @Override
    public void onCrashed() {
        load.processes.values().remove(this);
    }

    @Override
    public Result apply(long index, Bytes command) {
        StandbyOracle oracle = load.oracle();
        StandbyState before = machine.state();
        long revisionBefore = machine.store().revision();
        OpenWatch watch =
                before.isStandby()
                                && StandbyCodec.matches(command)
                                && StandbyCodec.decode(command).command()
                                        instanceof StandbyCommand.TakeOver
                        ? new OpenWatch()
                        : null;
        Result result =
                backup.apply(
                        load.cluster()::report,
                        index,
                        command,
                        () -> machine.apply(index, command, ResultBudget.unlimited()));
        boolean isCancelled = watch != null && watch.end();
        StandbyState after = machine.state();
        if (before.phase() == Phase.PROMOTED) {
            oracle.require(
                    !StandbyCodec.matches(command)
                            || (after.phase() == Phase.PROMOTED
                                    && !after.isReadOnly()
                                    && machine.store().revision() == revisionBefore),
                    "SB6",
                    "a command of the standby has changed a promoted store at index",
                    index);
        } else if (after.phase() == Phase.PROMOTED) {
            oracle.checkPromotion(machine);
            oracle.require(
                    !isCancelled,
                    "SB5",
                    "a watcher that had seen everything is cancelled by the promotion at index",
                    index);
        } else {
            if (before.transfer().pieces() > 0
                    && after.transfer().pieces() == 0
                    && machine.store().revision() > revisionBefore) {
                boolean isCopy = before.transfer().isCopy();
                load.countOnce(
                        index,
                        isCopy
                                ? (before.hasCopy() ? "second copy" : "first copy")
                                : "staged revision");
                checkedRevision = isCopy ? 0 : checkedRevision;
            }
            check();
        }
        return result;
    }

    private void check() {
        load.oracle().checkState(machine);
        if (machine.store().equals(restrictedStore) && !machine.auth().enabled()) {
            load.oracle().checkOpened(machine);
        }
        restrictedStore = machine.auth().enabled() ? machine.store() : null;
        if (machine.state().hasCopy() && machine.store().revision() != checkedRevision) {
            load.oracle().checkHistory(machine.store(), checkedRevision);
            checkedRevision = machine.store().revision();
        }
    }

    @Override
    public void applied(long index) {
        if (agents != null) {
            agents.followerThread.wake();
            agents.barrier.onApplied();
        }
    }

    @Override
    public void onRestoreEnded() {
        backup.discard();
        checkedRevision = 0;
        applied(0);
    }

    /** Members start before the source, which needs the running cluster's clock. */
    @Override
    public long leaderTerm() {
        var status = agents().process.member().status();
        return load.isStarted() && status.role() == Standing.LEADER ? status.currentTerm() : 0;
    }

    @Override
    public int clusterVersion() {
        return agents().process.member().clusterVersion();
    }

    @Override
    public long clusterId() {
        return 3;
    }

    @Override
    public String clientUrls() {
        return "standby:2379";
    }

    @Override
    public long quotaBytes() {
        return Long.MAX_VALUE;
    }

    @Override
    public CompletableFuture<Outcome<Result>> propose(Bytes command) {
        return agents().process.member().propose(command);
    }

    /** A watcher that has all events so far. */
    private final class OpenWatch implements Watcher.Listener {
        private final Watches watches = new Watches(machine::store);
        private final Watcher watcher =
                new Watcher(KeyRange.ALL, machine.store().revision() + 1, this);
        private boolean isCompacted;

        OpenWatch() {
            watches.add(watcher);
            dispatch();
        }

        private void dispatch() {
            while (watches.doWork()) {}
        }

        /** Returns whether the watcher was cancelled as compacted. */
        boolean end() {
            dispatch();
            watches.remove(watcher);
            dispatch();
            return isCompacted;
        }

        @Override
        public boolean events(List<Event> events, long revision) {
            return true;
        }

        @Override
        public void compacted(long compactRevision) {
            isCompacted = true;
        }
    }
}
