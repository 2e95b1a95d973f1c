package io.jangada.server.http;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.SessionProtocol;
import com.linecorp.armeria.common.metric.NoopMeterRegistry;
import com.linecorp.armeria.common.util.DomainSocketAddress;
import com.linecorp.armeria.common.util.EventLoopGroups;
import com.linecorp.armeria.common.util.ThreadFactories;
import com.linecorp.armeria.common.util.TransportType;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServerPort;

import io.jangada.server.admission.AdmissionController;
import io.jangada.server.admission.RequestMemoryLimit;
import io.jangada.server.config.HttpConfig;
import io.jangada.server.config.MemberUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartupException;
import io.jangada.server.direct.UnaryFastPath;
import io.jangada.server.etcd.Services;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.gateway.JsonGateway;
import io.jangada.server.memory.MemoryBudget;
import io.jangada.tls.Tls;
import io.jangada.transport.Address;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;

/**
 * The Armeria servers that accept clients. gRPC and plain HTTP share the client URLs, unless HTTP
 * has its own. Metrics and health can have additional URLs.
 */
public final class ClientFrontend implements AutoCloseable {
    /**
     * The limit on stream resets per window. A client cancels every call that times out, and
     * closing its connection would leave the outcome of its other calls unknown. A higher rate is a
     * rapid reset attack (CVE-2023-44487).
     */
    private static final int RESETS_MAX = 10_000;

    private static final int RESETS_WINDOW_SECONDS = 10;

    /** How long calls in flight may take to finish when this member stops. */
    private static final Duration SHUTDOWN_GRACE = Duration.ofSeconds(2);

    /** How long after GOAWAY a call that the client had already sent may still arrive. */
    private static final Duration CONNECTION_DRAIN = Duration.ofMillis(200);

    private static final long POLL_NANOS = 1_000_000;

    /**
     * A request is buffered up to this multiple of the message size limit, so that a slightly
     * oversized message gets a gRPC error.
     */
    private static final long BUFFERED_REQUEST_FACTOR = 4;

    /** The number of threads for range reads that cover more than a single key. */
    private static final int SCAN_THREADS = 4;

    /** Looked up by name, because Netty's epoll classes are a runtime dependency. */
    private static final ChannelOption<Integer> TCP_KEEPIDLE =
            ChannelOption.valueOf("io.netty.channel.epoll.EpollChannelOption#TCP_KEEPIDLE");

    /** The default of Linux. */
    private static final int KEEPALIVE_IDLE_SECONDS = 7200;

    private final List<Server> servers;
    private final ClientConnections connections;
    private final AdmissionController admission;

    private ClientFrontend(
            List<Server> servers, ClientConnections connections, AdmissionController admission) {
        this.servers = List.copyOf(servers);
        this.connections = connections;
        this.admission = admission;
    }

    /** Binds all client ports and starts serving. */
    public static ClientFrontend start(
            ServerConfig config,
            Services services,
            AdmissionController admission,
            SortedMap<String, HttpService> healthEndpoints)
            throws StartupException {
        List<Server> servers = new ArrayList<>();
        ClientConnections connections = new ClientConnections();
        RequestMemoryLimit requestMemory =
                RequestMemoryLimit.of(MemoryBudget.current().heapBytes(), services.heapPool());
        SortedMap<String, HttpService> httpServices =
                plainHttpServices(config.http(), services.gateway(requestMemory), healthEndpoints);
        List<MemberUrl> httpUrls = config.http().urls();
        ServerBuilder clients =
                builder(
                        "listen-client-urls",
                        config.listenClientUrls(),
                        config,
                        httpUrls.isEmpty() ? httpServices : new TreeMap<>(),
                        connections);
        clients.service(
                services.grpc(),
                Services::replacePlaceholders,
                grpc ->
                        requestMemory.decorate(
                                grpc,
                                bufferedBytesMax(config),
                                EtcdError.TOO_MANY_REQUESTS.exception()),
                admission::decorate,
                new UnaryFastPath(services.kvService(), admission)::decorate,
                ClientFrontend::requireHttp2,
                GrpcHeaders::decorate,
                ClientFrontend::onArrival);
        Server server = start(clients, config.listenClientUrls());
        admission.monitor(server.config().workerGroup());
        servers.add(server);
        try {
            if (!httpUrls.isEmpty()) {
                servers.add(
                        start(
                                builder(
                                        "listen-client-http-urls",
                                        httpUrls,
                                        config,
                                        httpServices,
                                        connections),
                                httpUrls));
            }
            List<MemberUrl> urls = config.listenMetricsUrls();
            if (!urls.isEmpty()) {
                servers.add(
                        start(
                                builder(
                                        "listen-metrics-urls",
                                        urls,
                                        config,
                                        healthEndpoints,
                                        connections),
                                urls));
            }
        } catch (StartupException refused) {
            new ClientFrontend(servers, connections, admission).close();
            throw refused;
        }
        return new ClientFrontend(servers, connections, admission);
    }

    /** Returns the health endpoints and the JSON gateway by path, behind the CORS policy. */
    private static SortedMap<String, HttpService> plainHttpServices(
            HttpConfig settings,
            JsonGateway gateway,
            SortedMap<String, HttpService> healthEndpoints) {
        SortedMap<String, HttpService> all = new TreeMap<>(healthEndpoints);
        if (settings.gatewayEnabled()) {
            HttpService json = gateway.withWebSockets();
            all.put("prefix:/v3/", json);
            all.put("prefix:/v3beta/", json);
        }
        // The root has no content, but load balancers send OPTIONS to it as a health check.
        all.put("/", (_, _) -> HttpResponse.of(HttpStatus.NOT_FOUND));
        CorsPolicy cors = new CorsPolicy(settings.allowedOrigins(), settings.allowedHosts());
        all.replaceAll((_, service) -> cors.decorate(service));
        return all;
    }

    /**
     * Rejects gRPC over HTTP/1.1. Without TLS, browsers use HTTP/1.1 and gRPC clients use HTTP/2,
     * so this keeps web pages away from gRPC even after DNS rebinding.
     */
    private static HttpService requireHttp2(HttpService grpc) {
        return grpc.decorate((delegate, context, request) -> {
            MediaType type = request.contentType();
            boolean isGrpcOverHttp1 =
                    !context.sessionProtocol().isMultiplex()
                            && type != null
                            && type.subtype().startsWith("grpc");
            return isGrpcOverHttp1
                    ? HttpResponse.of(
                            HttpStatus.HTTP_VERSION_NOT_SUPPORTED,
                            MediaType.PLAIN_TEXT_UTF_8,
                            "gRPC requires HTTP/2; the JSON API is at /v3/")
                    : delegate.serve(context, request);
        });
    }

    private static ServerBuilder builder(
            String flag,
            List<MemberUrl> urls,
            ServerConfig config,
            SortedMap<String, HttpService> paths,
            ClientConnections connections)
            throws StartupException {
        ServerBuilder builder =
                applyLimits(Server.builder(), config)
                        .bossGroupFactory(ClientFrontend::acceptor)
                        .childChannelPipelineCustomizer(connections::register);
        for (MemberUrl url : urls) {
            Address address = url.prepareToListen(flag);
            String path = address.socketPath();
            builder.port(
                    path == null ? address.socket() : DomainSocketAddress.of(path),
                    url.isTls() ? SessionProtocol.HTTPS : SessionProtocol.HTTP);
        }
        enableTcpKeepalive(builder, urls);
        Tls tls = config.security().clients();
        if (tls != null && urls.stream().anyMatch(MemberUrl::isTls)) {
            ServerTlsConfigurer.of(tls).applyTo(builder);
        }
        paths.forEach((path, service) -> builder.service(path, onArrival(service)));
        return builder;
    }

    /**
     * One of these two options must be set, or Armeria derives TCP keepalive times from the ping
     * interval that Linux rejects. Netty warns of SO_KEEPALIVE at each connection to a Unix domain
     * socket, so beside such a socket {@link ClientConnections} sets it on the TCP connections.
     */
    private static void enableTcpKeepalive(ServerBuilder builder, List<MemberUrl> urls) {
        if (TransportType.EPOLL.isAvailable()
                && urls.stream().anyMatch(url -> url.address().socketPath() != null)) {
            builder.childChannelOption(TCP_KEEPIDLE, KEEPALIVE_IDLE_SECONDS);
        } else {
            builder.childChannelOption(ChannelOption.SO_KEEPALIVE, true);
        }
    }

    private static Server start(ServerBuilder builder, List<MemberUrl> urls)
            throws StartupException {
        Server server = builder.build();
        try {
            server.start().join();
        } catch (CompletionException failed) {
            throw new StartupException("cannot listen on " + MemberUrl.join(urls), failed);
        }
        return server;
    }

    /**
     * Sets Armeria's limits. Calls have their own timeouts and streams may be endless, so a request
     * as a whole has no limit on time or length; the gRPC service limits each message. A unary call
     * is buffered in memory before it reaches {@link #onArrival}, so a length limit applies until
     * then.
     */
    private static ServerBuilder applyLimits(ServerBuilder builder, ServerConfig config) {
        return builder.requestTimeoutMillis(0)
                .maxRequestLength(bufferedBytesMax(config))
                .idleTimeoutMillis(0)
                .pingInterval(config.keepaliveInterval())
                .http2MaxStreamsPerConnection(config.streamsMax())
                .maxNumConnections(
                        FileDescriptorBudget.clientConnectionsMax(config.clientServerCount()))
                .blockingTaskExecutor(SCAN_THREADS)
                .http2MaxResetFramesPerWindow(RESETS_MAX, RESETS_WINDOW_SECONDS)
                .connectionDrainDuration(CONNECTION_DRAIN)
                .gracefulShutdownTimeout(Duration.ZERO, SHUTDOWN_GRACE)
                .meterRegistry(NoopMeterRegistry.get())
                // Armeria would otherwise warn about every cancelled call, and watches always end
                // so.
                .unloggedExceptionsReportInterval(Duration.ZERO)
                .disableServerHeader()
                .disableDateHeader();
    }

    private static long bufferedBytesMax(ServerConfig config) {
        return BUFFERED_REQUEST_FACTOR * config.receiveBytesMax();
    }

    /**
     * Lifts the length limit of a request and installs the {@link StreamResetHandler}. It decorates
     * each service, because Armeria looks up server-wide decorators again for every call.
     */
    private static HttpService onArrival(HttpService service) {
        return service.decorate((delegate, context, request) -> {
            context.setMaxRequestLength(0);
            StreamResetHandler.install(context.log().partial().channel());
            return delegate.serve(context, request);
        });
    }

    /** Like Armeria's acceptor, but on a daemon thread, which does not keep the process alive. */
    private static EventLoopGroup acceptor(String name) {
        return EventLoopGroups.builder()
                .numThreads(1)
                .threadFactory(ThreadFactories.newThreadFactory(name, true))
                .build();
    }

    /** The bound addresses of the client URLs, in the order in which they were bound. */
    public List<InetSocketAddress> addresses() {
        return servers.getFirst().activePorts().values().stream()
                .map(ServerPort::localAddress)
                .toList();
    }

    /** Stops accepting connections, sends GOAWAY, and waits for the calls in flight. */
    @Override
    public void close() {
        connections.drain(SHUTDOWN_GRACE);
        admission.close();
        servers.forEach(ClientFrontend::closePorts);
        connections.awaitClosed(SHUTDOWN_GRACE);
    }

    /**
     * Waits only for the ports. Armeria's idle threads take two more seconds to end, which is
     * harmless.
     */
    private static void closePorts(Server server) {
        CompletableFuture<Void> stopped = server.stop();
        while (!stopped.isDone() && !server.activePorts().isEmpty()) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }
}
