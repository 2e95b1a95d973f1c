package io.jangada.frontend;

import io.jangada.frontend.http.BlockingExecutor;
import io.jangada.frontend.http.ConnectionTable;
import io.jangada.frontend.http.HttpHandler;
import io.jangada.frontend.http.HttpServer;
import io.jangada.frontend.http.RefusalListener;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.tls.SslHandlerFactory;
import io.jangada.tls.Tls;
import io.jangada.transport.Address;
import io.jangada.transport.netty.TlsHandlers;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The servers that accept a member's clients. They share one table of connections. */
public final class ClientFrontend implements AutoCloseable {
    /** How long calls in flight may take to finish when this member stops. */
    private static final Duration SHUTDOWN_GRACE = Duration.ofSeconds(2);

    private final ConnectionTable connections;
    private final BlockingExecutor blockingExecutor = new BlockingExecutor();
    private final @Nullable Tls tls;
    private final RefusalListener refusals;
    private final List<HttpServer> servers = new ArrayList<>();

    /** A resolved address to listen on, and whether its clients use TLS. */
    public record Listener(Address address, boolean tls) {}

    /**
     * @param tls null only if no listener uses TLS
     */
    public ClientFrontend(MemoryAccount memory, @Nullable Tls tls, RefusalListener refusals) {
        this.connections = new ConnectionTable(memory);
        this.tls = tls;
        this.refusals = refusals;
    }

    /** Returns the threads that all servers share. */
    public BlockingExecutor blockingExecutor() {
        return blockingExecutor;
    }

    /** Starts one more server. If a port cannot be bound, {@link #close} releases the others. */
    public void serve(List<Listener> listeners, HttpServer.Settings settings, HttpHandler handler)
            throws IOException {
        HttpServer server =
                new HttpServer(settings, connections, handler, refusals, blockingExecutor);
        servers.add(server);
        for (HttpServer.Port port : ports(listeners)) {
            server.listen(port);
        }
    }

    /** Listeners with the same address share one port, which then serves the scheme of each. */
    private List<HttpServer.Port> ports(List<Listener> listeners) {
        TlsHandlers handlers =
                tls != null && listeners.stream().anyMatch(Listener::tls)
                        ? SslHandlerFactory.forClientPort(tls)
                        : null;
        List<HttpServer.Port> ports = new ArrayList<>();
        for (Listener listener : listeners) {
            SocketAddress address = socketAddress(listener.address());
            boolean anyPort = address instanceof InetSocketAddress inet && inet.getPort() == 0;
            int same = ports.stream().map(HttpServer.Port::address).toList().indexOf(address);
            if (anyPort || same < 0) {
                ports.add(
                        new HttpServer.Port(
                                address, !listener.tls(), listener.tls() ? handlers : null));
            } else if (listener.tls() == ports.get(same).plaintext()) {
                ports.set(same, new HttpServer.Port(address, true, handlers));
            }
        }
        return ports;
    }

    private static SocketAddress socketAddress(Address address) {
        String path = address.socketPath();
        return path == null ? address.socket() : UnixDomainSocketAddress.of(path);
    }

    /** The bound internet addresses of the first server, in the order in which they were bound. */
    public List<InetSocketAddress> addresses() {
        return servers.getFirst().addresses();
    }

    /** Stops accepting connections, tells the clients to leave, and waits for their calls. */
    @Override
    public void close() {
        long deadlineNanos = System.nanoTime() + SHUTDOWN_GRACE.toNanos();
        servers.forEach(HttpServer::startDraining);
        servers.forEach(server -> server.awaitDrained(deadlineNanos));
        servers.forEach(HttpServer::close);
        servers.forEach(server -> server.awaitDrained(deadlineNanos + SHUTDOWN_GRACE.toNanos()));
    }
}
