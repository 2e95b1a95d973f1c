package io.jangada.testing.frontend;

import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.frontend.admission.AdmissionController;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.gateway.JsonGateway;
import io.jangada.frontend.grpc.GrpcHandler;
import io.jangada.frontend.http.BlockingExecutor;
import io.jangada.frontend.http.ConnectionSteering;
import io.jangada.frontend.http.ConnectionTable;
import io.jangada.frontend.http.HttpHandler;
import io.jangada.frontend.http.HttpServer;
import io.jangada.frontend.http.RefusalListener;
import io.jangada.frontend.http.RequestTarget;
import io.jangada.frontend.http.RouteHandler;
import io.jangada.frontend.memory.CallSlot;
import io.jangada.frontend.memory.MemoryAccount;
import io.netty.util.concurrent.GlobalEventExecutor;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Starts the server's HTTP stack on a free loopback port, without a member. */
public final class TestHttpServer {
    private static final int MESSAGE_BYTES_MAX = 4 << 20;

    private TestHttpServer() {}

    /** Returns the methods of {@code service}, without any checks. */
    public static List<ServiceMethod> methodsOf(KVGrpc.AsyncService service) {
        return List.of(
                ServiceMethod.of(KVGrpc.getRangeMethod(), service::range),
                ServiceMethod.of(KVGrpc.getRangeStreamMethod(), service::rangeStream),
                ServiceMethod.of(KVGrpc.getPutMethod(), service::put),
                ServiceMethod.of(KVGrpc.getDeleteRangeMethod(), service::deleteRange),
                ServiceMethod.of(KVGrpc.getTxnMethod(), service::txn),
                ServiceMethod.of(KVGrpc.getCompactMethod(), service::compact));
    }

    /** Serves {@code methods} as gRPC and as JSON. */
    public static HttpServer start(List<ServiceMethod> methods, AdmissionController admission) {
        return start(methods, admission, newAccount());
    }

    /** Returns an account of the default budget's size. */
    public static MemoryAccount newAccount() {
        return new MemoryAccount(100 << 20, "raise the budget", System::nanoTime);
    }

    /** Takes all slots of {@code account}, so that each further call needs a reservation. */
    public static List<CallSlot> takeAllSlots(MemoryAccount account) {
        List<CallSlot> slots = new ArrayList<>();
        do {
            slots.add(new CallSlot(account.newClient(), GlobalEventExecutor.INSTANCE));
        } while (slots.getLast().tryTakeSlot(0) && !slots.getLast().hasMemory());
        slots.removeLast().releaseSlot();
        return slots;
    }

    public static HttpServer start(
            List<ServiceMethod> methods, AdmissionController admission, MemoryAccount account) {

        RouteHandler json = new JsonGateway(methods, MESSAGE_BYTES_MAX);
        HttpHandler fallback =
                exchange ->
                        json.handle(
                                exchange,
                                Objects.requireNonNull(RequestTarget.parse(exchange.target())));
        return start(
                new HttpServer.Settings(
                        1000, Integer.MAX_VALUE, Duration.ZERO, ConnectionSteering.NONE),
                account,
                new GrpcHandler(methods, MESSAGE_BYTES_MAX, admission, fallback));
    }

    public static HttpServer start(List<ServiceMethod> methods) {
        return start(methods, new AdmissionController(() -> false));
    }

    public static HttpServer start(HttpServer.Settings settings, HttpHandler handler) {
        return start(settings, newAccount(), handler);
    }

    public static HttpServer start(
            HttpServer.Settings settings, MemoryAccount account, HttpHandler handler) {
        HttpServer server =
                new HttpServer(
                        settings,
                        new ConnectionTable(account),
                        handler,
                        RefusalListener.NONE,
                        new BlockingExecutor());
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
