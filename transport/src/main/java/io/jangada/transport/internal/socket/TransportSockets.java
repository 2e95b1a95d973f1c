package io.jangada.transport.internal.socket;

import io.grpc.Attributes;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.jangada.transport.Address;
import io.jangada.transport.PeerSockets;
import io.jangada.transport.PeerTls;
import io.jangada.transport.TransportSettings;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The event loops, servers and channels of one transport. They apply the timeouts of {@link
 * GrpcSockets}, and run all listeners on their event loops. Thread-safe.
 */
public interface TransportSockets {
    String RAFT_THREAD_NAME = PeerSockets.THREAD_NAME + "-raft";

    /**
     * The attribute of an inbound call that moves its connection to the Raft thread. It is absent
     * if all inbound connections start there.
     */
    Attributes.Key<Runnable> MOVE_TO_RAFT_LOOP = Attributes.Key.create("move-to-raft-loop");

    /**
     * The event loop of the control and append connections. A host runs its driver there too, so
     * nothing on it may block.
     */
    ScheduledExecutorService raftLoop();

    /** Returns the other event loops in turn. */
    ScheduledExecutorService nextEventLoop();

    /** The event loop of the outbound snapshot connections. A transport asks once. */
    default ScheduledExecutorService snapshotLoop() {
        return nextEventLoop();
    }

    /**
     * Whether many groups share the connections. These then connect, time out and log by
     * themselves, and each stream of frames must be a {@link WaitingStream}.
     */
    default boolean isShared() {
        return false;
    }

    /** Whether a stream fails once its peer has been silent for about an election timeout. */
    default boolean detectsSilentPeers() {
        return false;
    }

    /** Precedes the transport's warnings, to tell the groups of one host apart. */
    default String logPrefix() {
        return "";
    }

    boolean isInEventLoop(ScheduledExecutorService loop);

    /** Returns a server that is not started yet. */
    Server newServer(TransportSettings settings, ServerServiceDefinition service);

    /** Returns a channel that runs on {@code loop}, and connects at its first call. */
    ManagedChannel newPeerChannel(
            TransportSettings settings, Address address, ScheduledExecutorService loop);

    /** Returns a channel for the calls of a server that has no identity yet. */
    ManagedChannel newSeedChannel(Address address, @Nullable PeerTls tls, Duration connectTimeout);

    /** Stops the event loops, and returns whether they ended within {@code timeout}. */
    boolean shutdown(Duration timeout);
}
