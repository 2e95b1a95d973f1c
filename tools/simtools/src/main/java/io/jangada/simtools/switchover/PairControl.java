package io.jangada.simtools.switchover;

import io.jangada.standby.follow.Demotion;
import io.jangada.standby.follow.PromotionMode;
import io.jangada.standby.follow.RejoinRequest;
import io.jangada.standby.source.SourceControl;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.Fence;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The calls that concern the other cluster's role, which its shipped {@link Demotion} serves. */
record PairControl(PairConnection connection) implements SourceControl {
    @Override
    public CompletableFuture<Description> describe() {
        return connection.ask(member ->
                new Description(
                        roleOf(member),
                        member.machine.store().histories(),
                        member.machine.store().bytes()));
    }

    private static Role roleOf(PairedMember member) {
        return switch (member.follower().status().state().word()) {
            case "none" -> Role.PRIMARY;
            case "promoted" -> Role.PROMOTED;
            case "fenced" -> Role.FENCED;
            default -> Role.STANDBY;
        };
    }

    @Override
    public CompletableFuture<List<String>> clientUrls() {
        return connection.ask(member -> List.of(member.clientUrls()));
    }

    @Override
    public CompletableFuture<List<Long>> fences() {
        return connection.call(
                false,
                member ->
                        member.readLog()
                                .thenApply(ignored -> {
                                    Fence fence = member.machine.state().fence();
                                    return fence.isRaised() ? List.of(fence.id()) : List.of();
                                }));
    }

    @Override
    public CompletableFuture<Void> raiseFence(long id, String successor) {
        return demote(demotion -> demotion.raiseFence(new Fence(id, successor)));
    }

    @Override
    public CompletableFuture<String> findUnsafeMember() {
        return connection.ask(member -> "");
    }

    @Override
    public CompletableFuture<Long> leaseSecondsLeft(long id) {
        return connection.ask(member -> -1L);
    }

    @Override
    public CompletableFuture<Void> resume() {
        return connection.call(true, member -> member.follower().promote(PromotionMode.FORCED));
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
        return demote(demotion ->
                        failAsRefused(
                                demotion.rejoin(new RejoinRequest(endpoints, 0, false, fenceId))))
                .thenAccept(result -> {
                    if (!result.follows()) {
                        throw StandbyException.refused("it has changes of its own");
                    }
                });
    }

    private <T> CompletableFuture<T> demote(Function<Demotion, CompletableFuture<T>> request) {
        return connection.call(
                true,
                member ->
                        member.readLog()
                                .thenCompose(
                                        ignored -> request.apply(member.follower().demotion())));
    }

    private static <T> CompletableFuture<T> failAsRefused(CompletableFuture<T> work) {
        return work.exceptionallyCompose(thrown ->
                CompletableFuture.failedFuture(
                        StandbyException.refused(StandbyException.of(thrown).reason())));
    }
}
