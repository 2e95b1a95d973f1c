package io.jangada.server.etcd.maintenance;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.jangada.api.internal.BackupMetadata;
import io.jangada.backup.BackupFormat;
import io.jangada.server.etcd.state.EtcdError;

/** Reads the format that a Snapshot call asks for in its metadata; etcd's request has no fields. */
final class BackupFormatInterceptor implements ServerInterceptor {
    private static final Context.Key<BackupFormat> REQUESTED = Context.key("backup format");

    /** Returns the format that the current call asked for, or else {@code fallback}. */
    static BackupFormat requestedOr(BackupFormat fallback) {
        BackupFormat requested = REQUESTED.get();
        return requested == null ? fallback : requested;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        String name = metadata.get(BackupMetadata.FORMAT);
        if (name == null) {
            return next.startCall(call, metadata);
        }
        BackupFormat format = BackupFormat.named(name);
        if (format == null) {
            return EtcdError.reject(
                    call,
                    Status.INVALID_ARGUMENT.withDescription(
                            "the metadata %s must be one of %s"
                                    .formatted(
                                            BackupMetadata.FORMAT.name(),
                                            String.join(", ", BackupFormat.names()))));
        }
        return Contexts.interceptCall(
                Context.current().withValue(REQUESTED, format), call, metadata, next);
    }
}
