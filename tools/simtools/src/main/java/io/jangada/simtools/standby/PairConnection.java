package io.jangada.simtools.standby;

import io.jangada.database.Database;
import io.jangada.database.StoreImage;
import io.jangada.database.internal.timer.LeaseExpirer;
import io.jangada.kv.auth.Caller;
import io.jangada.raft.Bytes;
import io.jangada.simtools.backup.StoreBytes;
import io.jangada.standby.follow.Demotion;
import io.jangada.standby.follow.PromotionMode;
import io.jangada.standby.follow.RejoinRequest;
import io.jangada.standby.source.Forwarded;
import io.jangada.standby.source.SourceRequest;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.Fence;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A connection to one process of the other cluster, whose calls do what the server's services do.
 * The shipped {@link Demotion} serves those that concern its role.
 */
final class PairConnection extends SimConnection {
    private final ClusterPair pair;

    /** Null if no member was running. */
    private final @Nullable StandbyMember callee;

    PairConnection(PairedCluster caller, @Nullable StandbyMember callee) {
        super(caller, SourceQuirks.NONE);
        this.pair = caller.pair;
        this.callee = callee;
    }

    private StandbyMember peer() {
        return Objects.requireNonNull(callee);
    }

    private <T> CompletableFuture<T> call(
            boolean isCritical, Supplier<CompletableFuture<T>> handler) {
        return isEnded()
                ? CompletableFuture.failedFuture(
                        StandbyException.failed("the connection is broken"))
                : pair.call(peer(), isCritical, handler);
    }

    private <T> CompletableFuture<T> askWithoutCopy(Supplier<T> handler) {
        return call(false, () -> CompletableFuture.completedFuture(handler.get()));
    }

    @Override
    <T> CompletableFuture<T> ask(Supplier<T> handler) {
        return askWithoutCopy(() -> {
            peer().requireCopy();
            return handler.get();
        });
    }

    @Override
    <T> CompletableFuture<T> askLatest(Supplier<T> handler) {
        return call(false, () -> peer().readLog().thenApply(_ -> handler.get()));
    }

    @Override
    void awaitRevision(long revision, Runnable watch) {
        if (isEnded() || store().revision() >= revision) {
            watch.run();
        } else {
            peer().afterNextBatch(() -> awaitRevision(revision, watch));
        }
    }

    @Override
    CompletableFuture<Forwarded> send(SourceRequest request) {
        return call(false, () -> peer().agents().serve(Caller.MEMBER, request));
    }

    @Override
    public CompletableFuture<Long> leaseSecondsLeft(long id) {
        return ask(() -> LeaseExpirer.GONE); // No client of the pair renews a lease.
    }

    @Override
    boolean isEnded() {
        return isClosed || callee == null || !callee.isRunning();
    }

    @Override
    Database database() {
        return peer().database;
    }

    @Override
    Bytes image() {
        try (StoreImage image = database().snapshot()) {
            return StoreBytes.of(image).bytes();
        }
    }

    @Override
    public CompletableFuture<Position> position() {
        return call(
                false,
                () ->
                        peer().read()
                                .thenApply(
                                        _ -> new Position(peer().clusterId(), store().revision())));
    }

    @Override
    public CompletableFuture<LogEnd> logEnd() {
        return askWithoutCopy(() -> {
            var status = peer().member().status();
            return new LogEnd(status.currentTerm(), status.commitIndex());
        });
    }

    @Override
    public CompletableFuture<Description> describe() {
        return askWithoutCopy(() -> new Description(role(), store().histories(), store().bytes()));
    }

    private Role role() {
        return switch (peer().follower().status().state().word()) {
            case "none" -> Role.PRIMARY;
            case "promoted" -> Role.PROMOTED;
            case "fenced" -> Role.FENCED;
            default -> Role.STANDBY;
        };
    }

    @Override
    public CompletableFuture<List<String>> clientUrls() {
        return askWithoutCopy(() -> List.of(peer().clientUrls()));
    }

    @Override
    public CompletableFuture<List<Long>> fences() {
        return askLatest(() -> {
            Fence fence = peer().machine.state().fence();
            return fence.isRaised() ? List.of(fence.id()) : List.of();
        });
    }

    @Override
    public CompletableFuture<Void> raiseFence(long id, String successor) {
        return demote(demotion -> demotion.raiseFence(new Fence(id, successor)));
    }

    @Override
    public CompletableFuture<Void> liftFence(long id) {
        return demote(demotion -> demotion.liftFence(id));
    }

    @Override
    public CompletableFuture<Void> checkReaches(String endpoints, long clusterId) {
        return demote(demotion -> failAsRefused(demotion.checkReaches(endpoints, clusterId)));
    }

    @Override
    public CompletableFuture<Void> follow(String endpoints, long fenceId) {
        RejoinRequest request = new RejoinRequest(endpoints, 0, false, fenceId);
        return demote(demotion -> failAsRefused(demotion.rejoin(request)))
                .thenAccept(result -> {
                    if (!result.follows()) {
                        throw StandbyException.refused("it has changes of its own");
                    }
                });
    }

    @Override
    public CompletableFuture<Void> resume() {
        return call(true, () -> peer().follower().promote(PromotionMode.FORCED));
    }

    private <T> CompletableFuture<T> demote(Function<Demotion, CompletableFuture<T>> request) {
        return call(
                true,
                () ->
                        peer().readLog()
                                .thenCompose(_ -> request.apply(peer().follower().demotion())));
    }

    private static <T> CompletableFuture<T> failAsRefused(CompletableFuture<T> work) {
        return work.exceptionallyCompose(thrown ->
                CompletableFuture.failedFuture(
                        StandbyException.refused(StandbyException.of(thrown).reason())));
    }
}
