package io.jangada.server.etcd.maintenance;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.api.jangadapb.AdminGrpc;
import io.jangada.api.jangadapb.BackupNowRequest;
import io.jangada.api.jangadapb.BackupNowResponse;
import io.jangada.backup.archive.upload.BackupUploader;
import io.jangada.backup.archive.upload.BackupUploader.SavedMoment;
import io.jangada.frontend.call.CallContext;
import io.jangada.server.etcd.rpc.RequestExecutor;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Serves {@code backup now}. {@code CallChecks} has made a linearizable read before the call
 * arrives here, so this member has applied every acknowledged write.
 *
 * @param uploaders supplies null on a member without a target
 */
public record BackupNowService(
        RequestExecutor executor, Supplier<@Nullable BackupUploader> uploaders)
        implements AdminGrpc.AsyncService {
    private static final long TIMEOUT_MILLIS_DEFAULT = Duration.ofMinutes(10).toMillis();
    private static final long TIMEOUT_MILLIS_MAX = Duration.ofDays(1).toMillis();

    @Override
    public void backupNow(BackupNowRequest request, StreamObserver<BackupNowResponse> out) {
        long given = request.getTimeoutMillis();
        if (given < 0 || given > TIMEOUT_MILLIS_MAX) {
            throw Status.INVALID_ARGUMENT
                    .withDescription(
                            "jangada: the timeout must be from 0 to a day, was " + given + " ms")
                    .asRuntimeException();
        }
        BackupUploader uploader = uploaders.get();
        if (uploader == null) {
            throw refusal("this member has no --backup-to");
        }
        String obstacle = executor.replica().backupObstacle();
        if (obstacle != null) {
            throw refusal(obstacle);
        }
        CallContext call = CallContext.current();
        long timeoutMillis = given == 0 ? TIMEOUT_MILLIS_DEFAULT : given;
        CompletableFuture<?> _ =
                uploader.save()
                        .orTimeout(timeoutMillis, TimeUnit.MILLISECONDS)
                        .whenComplete((saved, thrown) ->
                                call.execute(() -> {
                                    if (thrown == null) {
                                        executor.respond(out, responseOf(saved));
                                    } else if (thrown instanceof TimeoutException) {
                                        out.onError(
                                                refusal(
                                                        "the timeout has passed, and "
                                                                + uploader.describeWait()));
                                    } else {
                                        out.onError(refusal(String.valueOf(thrown.getMessage())));
                                    }
                                }));
    }

    private static BackupNowResponse responseOf(SavedMoment saved) {
        return BackupNowResponse.newBuilder()
                .setTimeline(saved.timeline().toString())
                .setRevision(saved.moment().revision())
                .build();
    }

    /** Not {@code UNAVAILABLE}, which a client would retry until its timeout. */
    private static RuntimeException refusal(String cause) {
        return Status.FAILED_PRECONDITION
                .withDescription("jangada: cannot back up: " + cause)
                .asRuntimeException();
    }
}
