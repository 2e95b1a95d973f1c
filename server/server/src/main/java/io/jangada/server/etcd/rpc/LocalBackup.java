package io.jangada.server.etcd.rpc;

import io.grpc.Status;
import io.jangada.api.internal.BackupMetadata;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.RequestHeaders;

/**
 * A backup of a member's own store, which may lack acknowledged writes. A member sends one only to
 * a client that asks for it.
 */
public final class LocalBackup {
    private LocalBackup() {}

    /** Throws the status for the client if the header has a value other than true or false. */
    public static boolean isRequested(CallContext call) {
        return switch (RequestHeaders.text(call.headers(), RequestHeaders.BACKUP_LOCAL)) {
            case null -> false;
            case "false" -> false;
            case "true" -> true;
            default ->
                    throw Status.INVALID_ARGUMENT
                            .withDescription(
                                    "the metadata %s must be true or false"
                                            .formatted(RequestHeaders.BACKUP_LOCAL))
                            .asRuntimeException();
        };
    }

    /** Not {@code UNAVAILABLE}, which etcdctl would retry forever. */
    public static Status refusal(String cause) {
        return Status.FAILED_PRECONDITION.withDescription(BackupMetadata.describeRefusal(cause));
    }
}
