package io.jangada.testing.frontend;

import io.grpc.ServerServiceDefinition;
import io.jangada.frontend.admission.AdmissionController;
import io.jangada.frontend.gateway.JsonGateway;
import io.jangada.frontend.grpc.GrpcHandler;
import io.jangada.frontend.http.ConnectionSteering;
import io.jangada.frontend.http.ConnectionTable;
import io.jangada.frontend.http.HttpHandler;
import io.jangada.frontend.http.HttpServer;
import io.jangada.frontend.http.RequestTarget;
import io.jangada.frontend.http.RouteHandler;
import io.jangada.frontend.memory.MemoryAccount;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Starts the server's HTTP stack on a free loopback port, without a member. */
public final class TestHttpServer {
    private static final int MESSAGE_BYTES_MAX = 4 << 20;

    private TestHttpServer() {}

    /** Serves {@code service} as gRPC and as JSON. */
    public static HttpServer start(ServerServiceDefinition service, AdmissionController admission) {
        return start(service, admission, newAccount());
    }

    /** Returns an account of the default budget's size. */
    public static MemoryAccount newAccount() {
        return new MemoryAccount(100 << 20, "raise the budget", System::nanoTime);
    }

    public static HttpServer start(
            ServerServiceDefinition service, AdmissionController admission, MemoryAccount account) {
        List<ServerServiceDefinition> services = List.of(service);
        RouteHandler json = new JsonGateway(services, MESSAGE_BYTES_MAX).withWebSockets();
        HttpHandler fallback =
                exchange ->
                        json.handle(
                                exchange,
                                Objects.requireNonNull(RequestTarget.parse(exchange.target())));
        return start(
                new HttpServer.Settings(
                        1000, Integer.MAX_VALUE, Duration.ZERO, ConnectionSteering.NONE),
                account,
                new GrpcHandler(services, MESSAGE_BYTES_MAX, admission, fallback));
    }

    public static HttpServer start(ServerServiceDefinition service) {
        return start(service, new AdmissionController(() -> false));
    }

    public static HttpServer start(HttpServer.Settings settings, HttpHandler handler) {
        return start(settings, newAccount(), handler);
    }

    public static HttpServer start(
            HttpServer.Settings settings, MemoryAccount account, HttpHandler handler) {
        HttpServer server = new HttpServer(settings, new ConnectionTable(account), handler);
        try {
            server.listen(
                    new HttpServer.Port(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                            true,
                            null));
        } catch (IOException refused) {
            throw new UncheckedIOException(refused);
        }
        return server;
    }

    public static int port(HttpServer server) {
        return server.addresses().getFirst().getPort();
    }
}
