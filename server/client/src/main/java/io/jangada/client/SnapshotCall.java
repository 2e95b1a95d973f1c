package io.jangada.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.SnapshotRequest;
import io.jangada.api.etcdserverpb.SnapshotResponse;
import io.jangada.api.internal.BackupMetadata;
import io.jangada.client.internal.retry.Decision.Outcome;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;

/**
 * Downloads a snapshot from one server. It requests one chunk at a time, so a slow consumer slows
 * the server down.
 */
final class SnapshotCall {
    private static final Operation.Get PROBE = Operation.Get.of(Range.key("health"));

    private SnapshotCall() {}

    /**
     * Makes a linearizable read, because etcd sends its own store without one. A refusal, as of a
     * learner or for lack of a permission, is left to the snapshot's own call.
     */
    static void awaitCurrentState(Client member) {
        try {
            member.get(PROBE);
        } catch (CallException failed) {
            if (failed instanceof CallException.TimedOut
                    || failed.code().equals(Status.Code.UNAVAILABLE.name())) {
                throw new CallException.Failed(
                        failed.code(),
                        BackupMetadata.describeRefusal(String.valueOf(failed.getMessage())));
            }
        }
    }

    /**
     * Returns the storage version; empty if the server does not report one.
     *
     * @param format null to leave the choice to the server
     * @param local whether the snapshot may lack acknowledged writes
     */
    static String run(
            ClusterConnections connections,
            String endpoint,
            @Nullable Duration timeout,
            @Nullable BackupFormat format,
            boolean local,
            Client.Backup backup)
            throws IOException {
        RequestSentTracer sent = new RequestSentTracer();
        CallOptions options = connections.callOptions().withStreamTracerFactory(sent);
        if (timeout != null) {
            options = options.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
        }
        TokenCredentials credentials = connections.credentials();
        for (int refreshes = 0; ; refreshes++) {
            long tokenGeneration = credentials == null ? 0 : credentials.generation();
            try {
                return attempt(channel(connections, format, local), options, format, backup);
            } catch (StatusRuntimeException failed) {
                Status status = failed.getStatus();
                // A server checks the token before it sends a chunk, so a retry repeats no data.
                if (credentials == null
                        || refreshes == TokenCredentials.REFRESHES_MAX
                        || !credentials.invalidateIfStale(
                                status.getDescription(), tokenGeneration)) {
                    throw FailureClassifier.toException(
                            Outcome.FAILED,
                            FailureClassifier.classify(status, sent.wasSent(), 1),
                            status,
                            endpoint);
                }
            }
        }
    }

    private static Channel channel(
            ClusterConnections connections, @Nullable BackupFormat format, boolean local) {
        Metadata metadata = new Metadata();
        if (local) {
            metadata.put(BackupMetadata.LOCAL, "true");
        }
        if (format != null) {
            metadata.put(BackupMetadata.FORMAT, format.toString());
        }
        return ClientInterceptors.intercept(
                connections.channel(0), MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    private static String attempt(
            Channel channel,
            CallOptions options,
            @Nullable BackupFormat format,
            Client.Backup backup)
            throws IOException {
        // Cancel the call on every exit, so that the server can release the snapshot.
        Context.CancellableContext context = Context.current().withCancellation();
        Context before = context.attach();
        try {
            Iterator<SnapshotResponse> responses =
                    ClientCalls.blockingServerStreamingCall(
                            channel,
                            MaintenanceGrpc.getSnapshotMethod(),
                            options,
                            SnapshotRequest.getDefaultInstance());
            String version = "";
            for (boolean first = true; responses.hasNext(); first = false) {
                SnapshotResponse response = responses.next();
                if (first && format != null && !format.matches(response.getBlob())) {
                    throw new IOException(
                            "the server does not offer the backup format %s; etcd and Jangada 0.4.0 send only their own"
                                    .formatted(format));
                }
                backup.take(response.getBlob(), response.getRemainingBytes());
                version = response.getVersion();
            }
            return version;
        } finally {
            context.detach(before);
            context.cancel(null);
        }
    }
}
