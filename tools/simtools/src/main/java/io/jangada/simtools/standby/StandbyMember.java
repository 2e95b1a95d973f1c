package io.jangada.simtools.standby;

import io.jangada.database.DurableDatabase;
import io.jangada.kv.Result;
import io.jangada.kv.store.ResultBudget;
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
import io.jangada.standby.source.Source;
import io.jangada.standby.state.StandbyMachine;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** One process of a member that can follow a source, assembled as the server does it. */
public abstract class StandbyMember implements EngineDatabase.Checker, StandbyHost {
    /** Longer than any run, so that a missing wake-up shows. */
    private static final long IDLE_NANOS_MAX = Duration.ofDays(1).toNanos();

    /** What runs beside the member. */
    private record Agents(
            HostProcess<Result> process,
            SimThread followerThread,
            SourceFollower follower,
            SourceReadBarrier barrier) {}

    public final DurableDatabase database;
    public final StandbyMachine machine;
    private final BackupShadow backup;
    private @Nullable Agents agents;

    protected StandbyMember(DurableDatabase database) {
        this.database = database;
        this.machine = new StandbyMachine(database);
        this.backup = new BackupShadow(database);
    }

    protected final void startAgents(
            HostProcess<Result> process,
            Source source,
            InstantSource wallClock,
            Choice choice,
            int pieceBytes) {
        var context =
                new FollowContext(
                        this,
                        machine,
                        source,
                        process::clockNanos,
                        wallClock,
                        choice::bits,
                        pieceBytes);
        var followerThread = new SimThread(process, choice, () -> doWork(follower()));
        var barrierThread = new SimThread(process, choice, () -> doWork(barrier()));
        var follower = new SourceFollower(context, followerThread::wake);
        var barrier = new SourceReadBarrier(context, barrierThread::wake);
        agents = new Agents(process, followerThread, follower, barrier);
        followerThread.wake();
    }

    private static long doWork(Agent agent) {
        return agent.doWork() ? 0 : agent.patience(IDLE_NANOS_MAX);
    }

    public final HostProcess<Result> process() {
        return Objects.requireNonNull(agents).process;
    }

    public final SourceFollower follower() {
        return Objects.requireNonNull(agents).follower;
    }

    public final SourceReadBarrier barrier() {
        return Objects.requireNonNull(agents).barrier;
    }

    /** Applies a command, and reports what a backup of this member would restore wrongly. */
    protected final Result applyWithBackup(
            BiConsumer<String, String> violations, long index, Bytes command) {
        return backup.apply(
                violations,
                index,
                command,
                () -> machine.apply(index, command, ResultBudget.unlimited()));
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
        applied(0);
    }

    @Override
    public long leaderTerm() {
        var status = process().member().status();
        return status.role() == Standing.LEADER ? status.currentTerm() : 0;
    }

    @Override
    public int clusterVersion() {
        return process().member().clusterVersion();
    }

    @Override
    public long quotaBytes() {
        return Long.MAX_VALUE;
    }

    @Override
    public CompletableFuture<Outcome<Result>> propose(Bytes command) {
        return process().member().propose(command);
    }
}
