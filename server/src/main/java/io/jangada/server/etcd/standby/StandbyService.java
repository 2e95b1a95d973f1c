package io.jangada.server.etcd.standby;

import com.google.protobuf.Message;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.api.jangadapb.StandbyGrpc;
import io.jangada.api.jangadapb.StandbyPromoteRequest;
import io.jangada.api.jangadapb.StandbyStatusRequest;
import io.jangada.api.jangadapb.StandbyStatusResponse;
import io.jangada.api.jangadapb.StandbyVerifyRequest;
import io.jangada.api.jangadapb.StandbyVerifyResponse;
import io.jangada.frontend.call.CallContext;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.standby.follow.Verification;
import io.jangada.standby.source.StandbyException;

import java.util.concurrent.CompletableFuture;

/** Serves {@code standby status}, {@code verify} and {@code promote}. */
public record StandbyService(RequestExecutor executor, StandbyLeaderCalls leader)
        implements StandbyGrpc.AsyncService {
    /** Each attempt goes to the source's next endpoint, at the standby's newest revision. */
    private static final int VERIFY_ATTEMPTS = 3;

    @Override
    public void status(StandbyStatusRequest request, StreamObserver<StandbyStatusResponse> out) {
        respond(leader.status(), out, "cannot read the status", "");
    }

    @Override
    public void verify(StandbyVerifyRequest request, StreamObserver<StandbyVerifyResponse> out) {
        CompletableFuture<StandbyVerifyResponse> verified =
                verify(VERIFY_ATTEMPTS)
                        .thenApply(result ->
                                StandbyVerifyResponse.newBuilder()
                                        .setRevision(result.revision())
                                        .setKeys(result.keys())
                                        .setDifference(result.difference())
                                        .build());
        respond(verified, out, "cannot verify", "");
    }

    /** Ends with FAILED_PRECONDITION, because the client retries UNAVAILABLE until its timeout. */
    private CompletableFuture<Verification> verify(int attempts) {
        return executor.replica()
                .standby()
                .follower()
                .verify()
                .exceptionallyCompose(thrown ->
                        attempts > 1
                                ? verify(attempts - 1)
                                : CompletableFuture.failedFuture(
                                        StandbyException.refused(
                                                StandbyException.of(thrown).reason())));
    }

    @Override
    public void promote(StandbyPromoteRequest request, StreamObserver<StandbyStatusResponse> out) {
        // This member's clients may write as soon as the call returns.
        CompletableFuture<StandbyStatusResponse> promoted =
                leader.promote(request.getForce())
                        .thenCompose(
                                status -> executor.replica().node().read().thenApply(_ -> status));
        respond(promoted, out, "cannot promote", "; the promotion may have happened, so repeat it");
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
            case FAILED, COMPACTED, UNWATCHABLE ->
                    Status.UNAVAILABLE.withDescription(text + advice);
            case REFUSED, DIVERGED, OTHER_CLUSTER ->
                    Status.FAILED_PRECONDITION.withDescription(text);
        };
    }
}
