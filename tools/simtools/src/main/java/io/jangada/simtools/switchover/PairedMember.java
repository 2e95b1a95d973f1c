package io.jangada.simtools.switchover;

import io.jangada.database.DurableDatabase;
import io.jangada.kv.Result;
import io.jangada.kv.store.ResultBudget;
import io.jangada.kv.store.Store;
import io.jangada.node.Outcome;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.internal.member.Member;
import io.jangada.node.internal.runtime.Agent;
import io.jangada.raft.Bytes;
import io.jangada.raft.Standing;
import io.jangada.sim.internal.cluster.HostProcess;
import io.jangada.simtools.load.EngineDatabase;
import io.jangada.simtools.load.SimThread;
import io.jangada.simtools.standby.BackupShadow;
import io.jangada.standby.follow.FollowContext;
import io.jangada.standby.follow.SourceFollower;
import io.jangada.standby.follow.SourceReadBarrier;
import io.jangada.standby.follow.StandbyHost;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.StandbyMachine;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** One process of a member, assembled as the server does it. */
final class PairedMember implements EngineDatabase.Checker, StandbyHost {
    private static final Instant START_OF_RUN = Instant.parse("2027-01-01T00:00:00Z");

    /** Longer than any run, so that a missing wake-up shows. */
    private static final long IDLE_NANOS_MAX = Duration.ofDays(1).toNanos();

    final PairedCluster cluster;
    final DurableDatabase database;
    final StandbyMachine machine;
    private final BackupShadow backup;
    private final List<Runnable> waitingWatches = new ArrayList<>();
    private @Nullable Parts agents;

    /** What runs beside the member. */
    private final class Parts {
        final HostProcess<Result> process;
        final SimThread followerThread;
        final SourceFollower follower;
        final SourceReadBarrier barrier;

        Parts(HostProcess<Result> process) {
            this.process = process;
            FollowContext context =
                    new FollowContext(
                            PairedMember.this,
                            machine,
                            cluster,
                            process::clockNanos,
                            () -> START_OF_RUN.plusNanos(cluster.pair.nowNanos()),
                            cluster.choice::bits,
                            cluster.pieceBytes);
            followerThread =
                    new SimThread(process, cluster.choice, () -> doWork(agents().follower));
            SimThread barrierThread =
                    new SimThread(process, cluster.choice, () -> doWork(agents().barrier));
            follower = new SourceFollower(context, followerThread::wake);
            barrier = new SourceReadBarrier(context, barrierThread::wake);
        }
    }

    PairedMember(PairedCluster cluster, DurableDatabase database) {
        this.cluster = cluster;
        this.database = database;
        this.machine = new StandbyMachine(database);
        this.backup = new BackupShadow(database);
    }

    private static long doWork(Agent agent) {
        return agent.doWork() ? 0 : agent.patience(IDLE_NANOS_MAX);
    }

    private Parts agents() {
        return Objects.requireNonNull(agents);
    }

    SourceFollower follower() {
        return agents().follower;
    }

    Member<Result> member() {
        return agents().process.member();
    }

    boolean isRunning() {
        return cluster.members.contains(this);
    }

    /** Runs {@code work} in this process, unless that ends first. */
    void execute(Runnable work) {
        agents().process.after(1, work);
    }

    void afterNextBatch(Runnable watch) {
        waitingWatches.add(watch);
    }

    /** Whether the cluster is a standby, or about to become one. */
    boolean hasSource() {
        return machine.state().isStandby()
                || (!cluster.configured().isEmpty() && machine.isUnused());
    }

    /** Returns the store, or fails as the server does without a copy. */
    Store servedStore() {
        requireCopy();
        return machine.store();
    }

    void requireCopy() {
        if (hasSource() && !machine.state().hasCopy()) {
            throw StandbyException.failed("this standby has no copy yet");
        }
    }

    /** Completes after a linearizable read of this cluster's own log. */
    CompletableFuture<Void> readLog() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        var _ =
                member().read(ReadMode.READ_INDEX)
                        .thenAccept(outcome ->
                                finish(
                                        done,
                                        outcome instanceof ReadOutcome.Ready
                                                ? null
                                                : "no read index"));
        return done;
    }

    /** Completes after a client's linearizable read, for which a standby asks its source. */
    CompletableFuture<Void> read() {
        return readLog()
                .thenCompose(ignored -> {
                    requireCopy();
                    CompletableFuture<Void> done = new CompletableFuture<>();
                    if (hasSource()) {
                        agents().barrier.await(failure -> finish(done, failure));
                    } else {
                        done.complete(null);
                    }
                    return done;
                });
    }

    private void finish(CompletableFuture<Void> read, @Nullable String failure) {
        execute(() -> {
            var _ =
                    failure == null
                            ? read.complete(null)
                            : read.completeExceptionally(StandbyException.failed(failure));
        });
    }

    @Override
    public void onStarted(HostProcess<Result> process) {
        agents = new Parts(process);
        cluster.members.add(this);
        agents.followerThread.wake();
    }

    @Override
    public void onCrashed() {
        cluster.members.remove(this);
    }

    @Override
    public Result apply(long index, Bytes command) {
        Result result =
                backup.apply(
                        cluster.world::report,
                        index,
                        command,
                        () -> machine.apply(index, command, ResultBudget.unlimited()));
        cluster.pair.oracle.onApplied(this, index, command, result);
        return result;
    }

    @Override
    public void applied(long index) {
        if (agents != null) {
            agents.followerThread.wake();
            agents.barrier.onApplied();
            waitingWatches.forEach(this::execute);
            waitingWatches.clear();
        }
    }

    @Override
    public void onRestoreEnded() {
        backup.discard();
        applied(0);
    }

    @Override
    public long leaderTerm() {
        var status = member().status();
        return status.role() == Standing.LEADER ? status.currentTerm() : 0;
    }

    @Override
    public int clusterVersion() {
        return member().clusterVersion();
    }

    @Override
    public long quotaBytes() {
        return Long.MAX_VALUE;
    }

    @Override
    public long clusterId() {
        return cluster.id;
    }

    @Override
    public String clientUrls() {
        return cluster.name;
    }

    @Override
    public CompletableFuture<Outcome<Result>> propose(Bytes command) {
        return member().propose(command);
    }
}
