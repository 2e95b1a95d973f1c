package io.jangada.server.member;

import static io.jangada.frontend.http.ConnectionSteering.NONE;

import io.jangada.frontend.BrowserGuard;
import io.jangada.frontend.ClientFrontend;
import io.jangada.frontend.Router;
import io.jangada.frontend.admission.AdmissionController;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.gateway.JsonGateway;
import io.jangada.frontend.grpc.GrpcHandler;
import io.jangada.frontend.http.ConnectionSteering;
import io.jangada.frontend.http.FileDescriptorBudget;
import io.jangada.frontend.http.HttpHandler;
import io.jangada.frontend.http.HttpServer;
import io.jangada.frontend.http.RefusalListener;
import io.jangada.frontend.http.RouteHandler;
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
import io.jangada.server.etcd.state.ServingTracker;
import io.netty.handler.codec.http.HttpResponseStatus;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a member serves on which client URL. gRPC and plain HTTP share the client URLs, unless HTTP
 * has its own. Metrics and health can have additional URLs.
 */
record ClientRoutes(ServerConfig config, ClientFrontend frontend) {

    /** Binds all client ports and starts serving. */
    static ClientFrontend start(
            ServerConfig config,
            Services services,
            AdmissionController admission,
            Map<String, RouteHandler> healthEndpoints,
            ClusterStateReader.Sources consoleSources)
            throws StartupException {
        JsonGateway gateway = new JsonGateway(services.methods(), config.receiveBytesMax());
        RouteHandler console =
                config.http().consoleEnabled()
                        ? ConsoleApi.routes(
                                consoleSources,
                                services,
                                gateway,
                                config.http().gatewayEnabled(),
                                config.http().consoleCertificateLogin())
                        : null;
        // As in etcd, the flag's list is binding for all callers of the client URLs.
        BrowserGuard guard = browserGuard(config, !config.http().allowedHosts().isEmpty());
        Router http = plainHttpRoutes(config.http(), guard, gateway, healthEndpoints, console);
        List<MemberUrl> httpUrls = config.http().urls();
        GrpcHandler grpc =
                new GrpcHandler(
                        services.methods(),
                        config.receiveBytesMax(),
                        admission,
                        httpUrls.isEmpty() ? http : new Router(guard, Map.of()));
        ServingTracker tracker = services.executor().replica().tracker();
        ConnectionSteering steering =
                new ConnectionSteering(tracker::turnsClientsAway, tracker::isStarting);
        AuditLog audit = services.audit();
        RefusalListener refusals =
                audit == null
                        ? RefusalListener.NONE
                        : new RefusalAuditor(audit, path -> methodAt(path, grpc, gateway));
        ClientFrontend frontend =
                new ClientFrontend(
                        services.executor().memory(), config.security().clients(), refusals);
        frontend.blockingExecutor()
                .runSeriallyWhile(
                        () -> services.executor().replica().store().engine().hasOversizedKeys());
        ClientRoutes ports = new ClientRoutes(config, frontend);
        Router health = new Router(browserGuard(config, false), healthEndpoints);
        try {
            ports.serve("listen-client-urls", config.listenClientUrls(), grpc, steering);
            ports.serve("listen-client-http-urls", httpUrls, http, NONE);
            ports.serve("listen-metrics-urls", config.listenMetricsUrls(), health, NONE);
        } catch (StartupException refused) {
            frontend.close();
            throw refused;
        }
        return frontend;
    }

    /** Returns a guard that knows the hosts of all the member's URLs. */
    static BrowserGuard browserGuard(ServerConfig config, boolean refusesAllForeignHosts) {
        Set<String> hosts = new HashSet<>(config.http().allowedHosts());
        Stream.of(
                        config.listenClientUrls(),
                        config.advertiseClientUrls(),
                        config.http().urls(),
                        config.listenMetricsUrls(),
                        config.listenPeerUrls(),
                        config.advertisePeerUrls())
                .flatMap(List::stream)
                .forEach(url -> hosts.add(url.address().host()));
        return new BrowserGuard(config.http().allowedOrigins(), hosts, refusesAllForeignHosts);
    }

    /** Returns the name of the method at a path of gRPC, of the gateway or of the console. */
    private static @Nullable String methodAt(String path, GrpcHandler grpc, JsonGateway gateway) {
        if (grpc.hasMethodAt(path)) {
            return path.substring(1);
        }
        String consoleApi = ConsoleRoutes.PATH + "/api/";
        ServiceMethod method =
                gateway.methodAt(
                        path.startsWith(consoleApi)
                                ? "/v3/" + path.substring(consoleApi.length())
                                : path);
        return method == null ? null : method.name();
    }

    /** Returns the health endpoints and the JSON gateway with CORS, and the console without it. */
    private static Router plainHttpRoutes(
            HttpConfig settings,
            BrowserGuard guard,
            JsonGateway gateway,
            Map<String, RouteHandler> healthEndpoints,
            @Nullable RouteHandler console) {
        Map<String, RouteHandler> routes = new HashMap<>(healthEndpoints);
        if (settings.gatewayEnabled()) {
            routes.put("/v3/*", gateway);
            routes.put("/v3beta/*", gateway);
        }
        // The root has no content, but load balancers send OPTIONS to it as a health check.
        routes.put("/", (exchange, _) -> exchange.respond(HttpResponseStatus.NOT_FOUND));
        routes.replaceAll((_, route) -> guard.withCors(route));
        if (console != null) {
            routes.put(ConsoleRoutes.PATH, console);
            routes.put(ConsoleRoutes.PATH + "/*", console);
        }
        return new Router(guard, routes);
    }

    private void serve(
            String flag, List<MemberUrl> urls, HttpHandler handler, ConnectionSteering steering)
            throws StartupException {
        if (urls.isEmpty()) {
            return;
        }
        List<ClientFrontend.Listener> listeners = new ArrayList<>();
        for (MemberUrl url : urls) {
            listeners.add(new ClientFrontend.Listener(url.prepareToListen(flag), url.isTls()));
        }
        HttpServer.Settings settings =
                new HttpServer.Settings(
                        FileDescriptorBudget.clientConnectionsMax(config.clientServerCount()),
                        config.streamsMax(),
                        config.keepaliveInterval(),
                        steering);
        try {
            frontend.serve(listeners, settings, handler);
        } catch (IOException failed) {
            throw new StartupException("cannot listen on " + MemberUrl.join(urls), failed);
        }
    }
}
