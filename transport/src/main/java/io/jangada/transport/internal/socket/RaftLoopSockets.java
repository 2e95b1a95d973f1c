package io.jangada.transport.internal.socket;

import io.grpc.Attributes;
import io.grpc.ServerBuilder;
import io.jangada.transport.PeerSockets;

import java.util.concurrent.ScheduledExecutorService;

/**
 * Sockets that reserve one event loop, the Raft loop, for the control and append connections in
 * both directions. A host runs its driver there too, so nothing on that loop may block. {@link
 * #nextEventLoop} returns only the other loops.
 */
public interface RaftLoopSockets extends PeerSockets {
    String RAFT_THREAD_NAME = THREAD_NAME + "-raft";

    /**
     * The attribute of an inbound call that moves its connection to the Raft loop. It is absent if
     * all inbound connections start there.
     */
    Attributes.Key<Runnable> MOVE_TO_RAFT_LOOP = Attributes.Key.create("move-to-raft-loop");

    ScheduledExecutorService raftLoop();

    /** Keeps the TLS handshakes of {@code server} off the Raft loop, if they would run there. */
    default void offloadTlsHandshakes(ServerBuilder<?> server) {}
}
