package io.jangada.simtools.switchover;

import io.jangada.database.DurableDatabase;
import io.jangada.kv.Result;
import io.jangada.kv.store.Store;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.internal.member.Member;
import io.jangada.raft.Bytes;
import io.jangada.sim.internal.cluster.HostProcess;
import io.jangada.simtools.standby.StandbyMember;
import io.jangada.standby.source.StandbyException;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One process of a member of either cluster, which also serves the other one as its source. */
final class PairedMember extends StandbyMember {
    private static final Instant START_OF_RUN = Instant.parse("2027-01-01T00:00:00Z");

    final PairedCluster cluster;
    private final List<Runnable> waitingWatches = new ArrayList<>();

    PairedMember(PairedCluster cluster, DurableDatabase database) {
        super(database);
        this.cluster = cluster;
    }

    Member<Result> member() {
        return process().member();
    }

    boolean isRunning() {
        return cluster.members.contains(this);
    }

    /** Runs {@code work} in this process, unless that ends first. */
    void execute(Runnable work) {
        process().after(1, work);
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
                        barrier().await(failure -> finish(done, failure));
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
        cluster.members.add(this);
        startAgents(
                process,
                cluster,
                () -> START_OF_RUN.plusNanos(cluster.pair.nowNanos()),
                cluster.choice,
                cluster.pieceBytes);
    }

    @Override
    public void onCrashed() {
        cluster.members.remove(this);
    }

    @Override
    public Result apply(long index, Bytes command) {
        Result result = applyWithBackup(cluster.world::report, index, command);
        cluster.pair.oracle.onApplied(this, index, command, result);
        return result;
    }

    @Override
    public void applied(long index) {
        super.applied(index);
        waitingWatches.forEach(this::execute);
        waitingWatches.clear();
    }

    @Override
    public long clusterId() {
        return cluster.id;
    }

    @Override
    public String clientUrls() {
        return cluster.name;
    }
}
