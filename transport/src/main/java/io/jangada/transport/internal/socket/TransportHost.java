package io.jangada.transport.internal.socket;

import io.jangada.node.Clock;
import io.jangada.transport.PeerSockets;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * What a host gives its transport besides the sockets. It is passed as the supplier of the sockets,
 * which keeps it out of the public API.
 *
 * @param clusterToken the token or name with which a founder may ask for its former cluster; null
 *     to answer none
 */
public record TransportHost(
        Supplier<PeerSockets> sockets, Clock clock, LoopTimer timer, @Nullable String clusterToken)
        implements Supplier<PeerSockets> {
    /** Runs a task on an event loop, after a delay on the host's clock. */
    public interface LoopTimer {
        Future<?> schedule(ScheduledExecutorService loop, Runnable task, long delay, TimeUnit unit);
    }

    /** A transport without a host runs on the system's clock. */
    public static TransportHost of(Supplier<PeerSockets> sockets) {
        return sockets instanceof TransportHost host
                ? host
                : new TransportHost(
                        sockets, System::nanoTime, ScheduledExecutorService::schedule, null);
    }

    @Override
    public PeerSockets get() {
        return sockets.get();
    }
}
