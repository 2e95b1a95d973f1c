package io.jangada.server.etcd.standby;

import com.google.protobuf.Message;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.api.jangadapb.StandbyCancelRequest;
import io.jangada.api.jangadapb.StandbyFenceRequest;
import io.jangada.api.jangadapb.StandbyFenceResponse;
import io.jangada.api.jangadapb.StandbyGrpc;
import io.jangada.api.jangadapb.StandbyProbeRequest;
import io.jangada.api.jangadapb.StandbyProbeResponse;
import io.jangada.api.jangadapb.StandbyPromoteRequest;
import io.jangada.api.jangadapb.StandbyRejoinRequest;
import io.jangada.api.jangadapb.StandbyRejoinResponse;
import io.jangada.api.jangadapb.StandbyStatusRequest;
import io.jangada.api.jangadapb.StandbyStatusResponse;
import io.jangada.api.jangadapb.StandbySwitchoverRequest;
import io.jangada.api.jangadapb.StandbyVerifyRequest;
import io.jangada.api.jangadapb.StandbyVerifyResponse;
import io.jangada.frontend.call.CallContext;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.standby.follow.Demotion;
import io.jangada.standby.follow.PromotionMode;
import io.jangada.standby.follow.RejoinRequest;
import io.jangada.standby.follow.SourceFollower;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.Fence;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Serves the {@code standby} commands, and the calls of a standby to its source. */
public record StandbyService(RequestExecutor executor, StandbyPeerCalls peers)
        implements StandbyGrpc.AsyncService {
    /** Each attempt goes to the other cluster's next endpoint. */
    private static final int SOURCE_ATTEMPTS = 3;

    /** It appears in logs and errors. */
    private static final Pattern SUCCESSOR = Pattern.compile("\\p{Graph}{0,10000}");

    @Override
    public void status(StandbyStatusRequest request, StreamObserver<StandbyStatusResponse> out) {
        CompletableFuture<String> direct =
                request.getMeasureDirectCalls() && executor.replica().standby().hasSource()
                        ? peers.describeDirectCalls()
                        : CompletableFuture.completedFuture("");
        CompletableFuture<StandbyStatusResponse> status =
                peers.status()
                        .thenCombine(
                                direct,
                                (found, calls) -> found.toBuilder().setDirectCalls(calls).build());
        respond(status, out, "cannot read the status", "");
    }

    @Override
    public void verify(StandbyVerifyRequest request, StreamObserver<StandbyVerifyResponse> out) {
        CompletableFuture<StandbyVerifyResponse> verified =
                atEachEndpoint(() -> follower().verify())
                        .thenApply(result ->
                                StandbyVerifyResponse.newBuilder()
                                        .setRevision(result.revision())
                                        .setKeys(result.keys())
                                        .setDifference(result.difference())
                                        .setLeases(result.leases())
                                        .setUsers(result.users())
                                        .setRoles(result.roles())
                                        .build());
        respond(verified, out, "cannot verify", "");
    }

    /** Ends with FAILED_PRECONDITION, because the client retries UNAVAILABLE until its timeout. */
    static <T> CompletableFuture<T> atEachEndpoint(Supplier<CompletableFuture<T>> work) {
        return attempt(SOURCE_ATTEMPTS, work);
    }

    private static <T> CompletableFuture<T> attempt(
            int attempts, Supplier<CompletableFuture<T>> work) {
        return work.get()
                .exceptionallyCompose(thrown -> {
                    StandbyException failure = StandbyException.of(thrown);
                    return attempts > 1 && failure.kind() != StandbyException.Kind.REFUSED
                            ? attempt(attempts - 1, work)
                            : CompletableFuture.failedFuture(
                                    StandbyException.refused(failure.reason()));
                });
    }

    private SourceFollower follower() {
        return executor.replica().standby().follower();
    }

    @Override
    public void promote(StandbyPromoteRequest request, StreamObserver<StandbyStatusResponse> out) {
        takeOver(
                request.getForce() ? PromotionMode.FORCED : PromotionMode.PLANNED,
                out,
                "cannot promote");
    }

    @Override
    public void switchover(
            StandbySwitchoverRequest request, StreamObserver<StandbyStatusResponse> out) {
        takeOver(PromotionMode.SWITCHOVER, out, "cannot switch over");
    }

    private void takeOver(
            PromotionMode mode, StreamObserver<StandbyStatusResponse> out, String what) {
        // This member's clients may write as soon as the call returns.
        CompletableFuture<StandbyStatusResponse> promoted =
                requireNoSuccessor(mode)
                        .thenCompose(_ -> peers.promote(mode))
                        .thenCompose(
                                status -> executor.replica().node().read().thenApply(_ -> status));
        respond(
                promoted,
                out,
                what,
                "; the promotion may still happen, so repeat it, or run \"jangada standby promote"
                        + " --cancel\"");
    }

    /** A fenced cluster may be forced unless the one that has taken over from it responds. */
    private CompletableFuture<Void> requireNoSuccessor(PromotionMode mode) {
        Fence fence = executor.replica().standby().fence();
        if (mode != PromotionMode.FORCED || !fence.isRaised()) {
            return CompletableFuture.completedFuture(null);
        }
        return atEachEndpoint(() -> follower().demotion().hasTakenOver(fence))
                .exceptionally(_ -> false)
                .thenAccept(hasTakenOver -> {
                    if (hasTakenOver) {
                        throw StandbyException.refused(
                                "%s has taken over, and is running; run \"jangada standby rejoin\" here to follow it, or with --force there to go back"
                                        .formatted(fence.successor()));
                    }
                });
    }

    @Override
    public void cancel(StandbyCancelRequest request, StreamObserver<StandbyStatusResponse> out) {
        respond(peers.cancel(), out, "cannot cancel the promotion", "; repeat the command");
    }

    @Override
    public void rejoin(StandbyRejoinRequest request, StreamObserver<StandbyRejoinResponse> out) {
        executor.afterRead(out, () -> respond(rejoin(request), out, "cannot rejoin", ""));
    }

    /** A switchover has had its probe before the fence. */
    private CompletableFuture<StandbyRejoinResponse> rejoin(StandbyRejoinRequest request) {
        String endpoints = request.getEndpoints();
        long fenceId = request.getFenceId();
        var rejoin =
                new RejoinRequest(
                        endpoints, request.getSavedRevision(), request.getForce(), fenceId);
        CompletableFuture<Void> probed =
                fenceId == 0
                        ? peers.requireAllReach(endpoints, 0)
                        : CompletableFuture.completedFuture(null);
        return probed.thenCompose(_ -> atEachEndpoint(() -> follower().demotion().rejoin(rejoin)))
                .thenApply(result ->
                        StandbyRejoinResponse.newBuilder()
                                .setFollows(result.follows())
                                .setSharedRevision(result.sharedRevision())
                                .setRevision(result.revision())
                                .setNeedsCopy(result.needsCopy())
                                .build());
    }

    @Override
    public void probe(StandbyProbeRequest request, StreamObserver<StandbyProbeResponse> out) {
        respond(
                peers.requireAllReach(request.getEndpoints(), request.getClusterId())
                        .thenApply(_ -> StandbyProbeResponse.getDefaultInstance()),
                out,
                "cannot reach the standby",
                "");
    }

    @Override
    public void fence(StandbyFenceRequest request, StreamObserver<StandbyFenceResponse> out) {
        executor.afterRead(
                out,
                () ->
                        respond(
                                changeFence(request).thenApply(_ -> fenceNow()),
                                out,
                                "cannot be fenced",
                                ""));
    }

    private StandbyFenceResponse fenceNow() {
        long id = executor.replica().standby().fence().id();
        return StandbyFenceResponse.newBuilder().setId(id).build();
    }

    private CompletableFuture<Void> changeFence(StandbyFenceRequest request) {
        Demotion demotion = follower().demotion();
        return switch (request.getAction()) {
            case GET -> CompletableFuture.completedFuture(null);
            case LIFT -> demotion.liftFence(request.getId());
            case RAISE -> {
                if (request.getId() == 0 || !SUCCESSOR.matcher(request.getSuccessor()).matches()) {
                    throw Status.INVALID_ARGUMENT
                            .withDescription(
                                    "jangada: a fence needs an ID, and its successor may have"
                                            + " 10,000 printable ASCII characters")
                            .asRuntimeException();
                }
                yield demotion.raiseFence(new Fence(request.getId(), request.getSuccessor()));
            }
            case UNRECOGNIZED ->
                    throw Status.INVALID_ARGUMENT
                            .withDescription("jangada: unknown action of a fence")
                            .asRuntimeException();
        };
    }

    private <T extends Message> void respond(
            CompletableFuture<T> result, StreamObserver<T> out, String what, String advice) {
        CallContext call = CallContext.current();
        CompletableFuture<?> _ =
                result.whenComplete((body, thrown) ->
                        call.execute(() -> {
                            if (thrown == null) {
                                executor.respond(out, body);
                            } else {
                                out.onError(
                                        statusOf(StandbyException.of(thrown), what, advice)
                                                .asRuntimeException());
                            }
                        }));
    }

    private static Status statusOf(StandbyException failure, String what, String advice) {
        String text = "jangada: " + what + ": " + failure.reason();
        return switch (failure.kind()) {
            case FAILED, COMPACTED, UNWATCHABLE, BEHIND, OUTRUN ->
                    Status.UNAVAILABLE.withDescription(text + advice);
            case REFUSED, DIVERGED, OTHER_CLUSTER ->
                    Status.FAILED_PRECONDITION.withDescription(text);
        };
    }
}
