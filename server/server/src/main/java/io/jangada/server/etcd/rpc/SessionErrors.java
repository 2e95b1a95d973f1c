package io.jangada.server.etcd.rpc;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.internal.SessionMetadata.Failure;
import io.jangada.node.session.SessionError;
import io.jangada.server.etcd.state.EtcdError;

/** Maps the rejections in a session to gRPC errors. */
public final class SessionErrors {
    private SessionErrors() {}

    public static StatusRuntimeException of(SessionError error) {
        return (switch (error) {
                    case EXPIRED -> Failure.EXPIRED.status();
                    case UNSUPPORTED ->
                            throw new IllegalStateException("the database has no result codec");
                    case STALE_SEQUENCE -> Failure.SEQUENCE_COMPLETED.status();
                    case COMMAND_MISMATCH -> Failure.SEQUENCE_REUSED.status();
                })
                .asRuntimeException();
    }

    /**
     * Returns the error for a retry of which this member knows only that it must not run again. The
     * first attempt may have been refused, so the client has to ask another member.
     */
    static StatusRuntimeException outcomeLost() {
        return Status.UNAVAILABLE
                .withDescription(
                        "jangada: the request has run, but this member has lost its outcome")
                .asRuntimeException();
    }

    /** Returns an error that leaves no trace in the session. Clients retry it by its last words. */
    public static StatusRuntimeException busy(String cause) {
        return Status.RESOURCE_EXHAUSTED
                .withDescription(cause + ": " + EtcdError.TOO_MANY_REQUESTS.text())
                .asRuntimeException();
    }
}
