package io.jangada.transport.internal.socket;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.jangada.transport.internal.codec.ConnectionType;

/**
 * A stream of frames on shared sockets. It waits without a timeout until its link is up, the other
 * host runs its group, and its handshake has its turn. The Raft thread calls these methods.
 */
public interface WaitingStream {
    CallOptions.Key<WaitingStream> OPTION = CallOptions.Key.create("waiting-stream");

    /** The attribute of an accepted call to which its send queue is charged. */
    Attributes.Key<QueueBudget> BUDGET = Attributes.Key.create("queue-budget");

    ConnectionType type();

    /** Builds the call's headers when the wait ends, because a hello states the present. */
    Metadata buildHello();

    /**
     * Reports that the peer cannot be reached, and returns whether to stop waiting for it.
     *
     * @param attemptNanos how long ago the failed attempt began
     */
    boolean onUnreachable(long attemptNanos);
}
