package io.jangada.transport.internal.socket;

import io.jangada.node.Clock;
import io.jangada.node.boot.BootGuard;
import io.jangada.transport.GrpcTransport;
import io.jangada.transport.Incarnations;
import io.jangada.transport.PeerSockets;
import io.jangada.transport.TransportSettings;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * What a host gives its transport beyond the public API.
 *
 * @param clusterToken the token or name with which a founder may ask for its former cluster; null
 *     to answer none
 */
public record TransportHost(
        TransportSockets sockets, Clock clock, LoopTimer timer, @Nullable String clusterToken) {
    private static volatile @Nullable TransportFactory factory;

    /** The private constructor of {@link GrpcTransport}. */
    public interface TransportFactory {
        GrpcTransport create(
                TransportHost host,
                TransportSettings settings,
                Incarnations incarnations,
                @Nullable BootGuard bootGuard);
    }

    /** Runs a task on an event loop, after a delay on the host's clock. */
    public interface LoopTimer {
        Future<?> schedule(ScheduledExecutorService loop, Runnable task, long delay, TimeUnit unit);
    }

    /** A transport without a host runs on the system's clock. */
    public static TransportHost of(PeerSockets sockets) {
        return new TransportHost(
                PeerSocketsAdapter.adapt(sockets),
                System::nanoTime,
                ScheduledExecutorService::schedule,
                null);
    }

    /** Called when {@link GrpcTransport} is initialized. */
    public static void install(TransportFactory constructor) {
        factory = constructor;
    }

    /** Creates the transport, which shuts the sockets down when it closes. */
    public GrpcTransport newTransport(
            TransportSettings settings, Incarnations incarnations, @Nullable BootGuard bootGuard) {
        try {
            MethodHandles.lookup().ensureInitialized(GrpcTransport.class);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
        return Objects.requireNonNull(factory).create(this, settings, incarnations, bootGuard);
    }
}
