package io.jangada.server.frontend;

import io.grpc.ServerMethodDefinition;
import io.jangada.server.admission.AdmissionController;
import io.jangada.server.audit.AuditLog;
import io.jangada.server.audit.RefusalAuditor;
import io.jangada.server.config.HttpConfig;
import io.jangada.server.config.MemberUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartupException;
import io.jangada.server.console.ClusterStateReader;
import io.jangada.server.console.ConsoleApi;
import io.jangada.server.console.ConsoleRoutes;
import io.jangada.server.etcd.Services;
import io.jangada.server.etcd.state.ServerReadiness;
import io.jangada.server.gateway.JsonGateway;
import io.jangada.server.grpc.GrpcHandler;
import io.jangada.server.http.ConnectionSteering;
import io.jangada.server.http.ConnectionTable;
import io.jangada.server.http.FileDescriptorBudget;
import io.jangada.server.http.HttpHandler;
import io.jangada.server.http.HttpServer;
import io.jangada.server.http.RefusalListener;
import io.jangada.server.http.RouteHandler;
import io.jangada.server.memory.MemoryAccount;
import io.jangada.server.tls.SslHandlerFactory;
import io.jangada.tls.Tls;
import io.jangada.transport.Address;
import io.netty.handler.codec.http.HttpResponseStatus;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The servers that accept clients. gRPC and plain HTTP share the client URLs, unless HTTP has its
 * own. Metrics and health can have additional URLs.
 */
public final class ClientFrontend implements AutoCloseable {
    /** How long calls in flight may take to finish when this member stops. */
    private static final Duration SHUTDOWN_GRACE = Duration.ofSeconds(2);

    private final ServerConfig config;
    private final ConnectionTable connections;
    private final RefusalListener refusals;
    private final List<HttpServer> servers = new ArrayList<>();

    private ClientFrontend(ServerConfig config, MemoryAccount memory, RefusalListener refusals) {
        this.refusals = refusals;
        this.connections = new ConnectionTable(memory);
        this.config = config;
    }

    /** Binds all client ports and starts serving. */
    public static ClientFrontend start(
            ServerConfig config,
            Services services,
            AdmissionController admission,
            Map<String, RouteHandler> healthEndpoints,
            ClusterStateReader.Sources consoleSources)
            throws StartupException {
        JsonGateway gateway = new JsonGateway(services.definitions(), config.receiveBytesMax());
        RouteHandler console =
                config.http().consoleEnabled()
                        ? ConsoleApi.routes(
                                consoleSources,
                                services,
                                gateway,
                                config.http().gatewayEnabled(),
                                config.http().consoleCertificateLogin())
                        : null;
        Router http = plainHttpRoutes(config.http(), gateway, healthEndpoints, console);
        List<MemberUrl> httpUrls = config.http().urls();
        GrpcHandler grpc =
                new GrpcHandler(
                        services.definitions(),
                        config.receiveBytesMax(),
                        admission,
                        httpUrls.isEmpty() ? http : new Router(Map.of()));
        ServerReadiness readiness = services.executor().replica().readiness();
        ConnectionSteering steering =
                new ConnectionSteering(readiness::turnsClientsAway, readiness::isStarting);
        AuditLog audit = services.audit();
        RefusalListener refusals =
                audit == null
                        ? RefusalListener.NONE
                        : new RefusalAuditor(audit, path -> methodAt(path, grpc, gateway));
        ClientFrontend frontend =
                new ClientFrontend(config, services.executor().memory(), refusals);
        try {
            frontend.serve("listen-client-urls", config.listenClientUrls(), grpc, steering);
            frontend.serve("listen-client-http-urls", httpUrls, http, ConnectionSteering.NONE);
            frontend.serve(
                    "listen-metrics-urls",
                    config.listenMetricsUrls(),
                    new Router(healthEndpoints),
                    ConnectionSteering.NONE);
        } catch (StartupException refused) {
            frontend.close();
            throw refused;
        }
        return frontend;
    }

    /** Returns the name of the method at a path of gRPC, of the gateway or of the console. */
    private static @Nullable String methodAt(String path, GrpcHandler grpc, JsonGateway gateway) {
        if (grpc.hasMethodAt(path)) {
            return path.substring(1);
        }
        String consoleApi = ConsoleRoutes.PATH + "/api/";
        ServerMethodDefinition<?, ?> method =
                gateway.methodAt(
                        path.startsWith(consoleApi)
                                ? "/v3/" + path.substring(consoleApi.length())
                                : path);
        return method == null ? null : method.getMethodDescriptor().getFullMethodName();
    }

    /**
     * Returns the health endpoints and the JSON gateway behind the CORS policy, and the console.
     */
    private static Router plainHttpRoutes(
            HttpConfig settings,
            JsonGateway gateway,
            Map<String, RouteHandler> healthEndpoints,
            @Nullable RouteHandler console) {
        Map<String, RouteHandler> routes = new HashMap<>(healthEndpoints);
        if (settings.gatewayEnabled()) {
            RouteHandler json = gateway.withWebSockets();
            routes.put("/v3/*", json);
            routes.put("/v3beta/*", json);
        }
        // The root has no content, but load balancers send OPTIONS to it as a health check.
        routes.put("/", (exchange, _) -> exchange.respond(HttpResponseStatus.NOT_FOUND));
        CorsPolicy cors = new CorsPolicy(settings.allowedOrigins(), settings.allowedHosts());
        routes.replaceAll((_, route) -> cors.decorate(route));
        if (console != null) {
            routes.put(ConsoleRoutes.PATH, cors.restrictHosts(console));
            routes.put(ConsoleRoutes.PATH + "/*", cors.restrictHosts(console));
        }
        return new Router(routes);
    }

    private void serve(
            String flag, List<MemberUrl> urls, HttpHandler handler, ConnectionSteering steering)
            throws StartupException {
        if (urls.isEmpty()) {
            return;
        }
        HttpServer server =
                new HttpServer(
                        new HttpServer.Settings(
                                FileDescriptorBudget.clientConnectionsMax(
                                        config.clientServerCount()),
                                config.streamsMax(),
                                config.keepaliveInterval(),
                                steering),
                        connections,
                        handler,
                        refusals);
        servers.add(server);
        try {
            for (HttpServer.Port port : ports(flag, urls)) {
                server.listen(port);
            }
        } catch (IOException failed) {
            throw new StartupException("cannot listen on " + MemberUrl.join(urls), failed);
        }
    }

    /** URLs with the same address share one port, which then serves the scheme of each. */
    private List<HttpServer.Port> ports(String flag, List<MemberUrl> urls) throws StartupException {
        Tls tls = config.security().clients();
        SslHandlerFactory handlers =
                tls != null && urls.stream().anyMatch(MemberUrl::isTls)
                        ? SslHandlerFactory.forClientPort(tls)
                        : null;
        List<HttpServer.Port> ports = new ArrayList<>();
        for (MemberUrl url : urls) {
            SocketAddress address = socketAddress(url.prepareToListen(flag));
            boolean anyPort = address instanceof InetSocketAddress inet && inet.getPort() == 0;
            int same = ports.stream().map(HttpServer.Port::address).toList().indexOf(address);
            if (anyPort || same < 0) {
                ports.add(
                        new HttpServer.Port(address, !url.isTls(), url.isTls() ? handlers : null));
            } else if (url.isTls() == ports.get(same).plaintext()) {
                ports.set(same, new HttpServer.Port(address, true, handlers));
            }
        }
        return ports;
    }

    private static SocketAddress socketAddress(Address address) {
        String path = address.socketPath();
        return path == null ? address.socket() : UnixDomainSocketAddress.of(path);
    }

    /** The bound internet addresses of the client URLs, in the order in which they were bound. */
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
