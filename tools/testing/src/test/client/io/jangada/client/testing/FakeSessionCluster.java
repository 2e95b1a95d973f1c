package io.jangada.client.testing;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.api.internal.SessionMetadata;
import io.jangada.api.jangadapb.SessionCheckRequest;
import io.jangada.api.jangadapb.SessionCheckResponse;
import io.jangada.api.jangadapb.SessionCloseRequest;
import io.jangada.api.jangadapb.SessionCloseResponse;
import io.jangada.api.jangadapb.SessionGrpc;
import io.jangada.api.jangadapb.SessionOpenRequest;
import io.jangada.api.jangadapb.SessionOpenResponse;
import io.jangada.testing.FreePorts;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Fake members on loopback that share one script. They record the calls to Put and to the Session
 * service, and answer each with the next scripted reply, or successfully if there is none.
 */
public final class FakeSessionCluster implements AutoCloseable {
    private static final Context.Key<Metadata> HEADERS = Context.key("headers");

    /** Replies in place of a successful response. */
    public final Queue<Consumer<StreamObserver<?>>> putReplies = new ConcurrentLinkedQueue<>();

    public final Queue<Consumer<StreamObserver<?>>> txnReplies = new ConcurrentLinkedQueue<>();
    public final Queue<Consumer<StreamObserver<?>>> checkReplies = new ConcurrentLinkedQueue<>();
    public final Queue<Consumer<StreamObserver<?>>> openReplies = new ConcurrentLinkedQueue<>();
    public final Queue<Consumer<StreamObserver<?>>> closeReplies = new ConcurrentLinkedQueue<>();

    /** Each put as "session sequence firstIncomplete", or "plain". Sessions count from 1. */
    public final List<String> puts = new CopyOnWriteArrayList<>();

    /** Each transaction, in the form of {@link #puts}. */
    public final List<String> txns = new CopyOnWriteArrayList<>();

    public final List<Integer> closed = new CopyOnWriteArrayList<>();
    public final AtomicInteger checks = new AtomicInteger();
    public final AtomicInteger opens = new AtomicInteger();
    public final FakeAuthService auth = new FakeAuthService();

    /** Gains a permit for each put. */
    public final Semaphore putReceived = new Semaphore(0);

    public volatile int window = 100;

    private final List<Server> servers = new CopyOnWriteArrayList<>();

    /** Starts a member and returns its endpoint. */
    public String startMember() throws IOException {
        return start(false);
    }

    /** Starts a member that behaves as if a proxy dropped the session headers. */
    public String startMemberBehindProxy() throws IOException {
        return start(true);
    }

    private String start(boolean dropsHeaders) throws IOException {
        int port = FreePorts.free();
        ServerInterceptor headers =
                new ServerInterceptor() {
                    @Override
                    public <Q, R> ServerCall.Listener<Q> interceptCall(
                            ServerCall<Q, R> call, Metadata sent, ServerCallHandler<Q, R> next) {
                        Context context =
                                Context.current()
                                        .withValue(HEADERS, dropsHeaders ? new Metadata() : sent);
                        return Contexts.interceptCall(context, call, sent, next);
                    }
                };
        servers.add(
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                        .addService(new FakeKvService())
                        .addService(new FakeSessionService())
                        .addService(auth)
                        .intercept(headers)
                        .build()
                        .start());
        return "127.0.0.1:" + port;
    }

    /** Drops every connection, and returns when the ports are free. */
    public void stop() throws InterruptedException {
        close();
        for (Server server : servers) {
            server.awaitTermination();
        }
    }

    @Override
    public void close() {
        servers.forEach(Server::shutdownNow);
    }

    private static <R> void reply(
            Queue<Consumer<StreamObserver<?>>> script, StreamObserver<R> observer, R response) {
        Consumer<StreamObserver<?>> scripted = script.poll();
        if (scripted != null) {
            scripted.accept(observer);
        } else {
            observer.onNext(response);
            observer.onCompleted();
        }
    }

    private static String sessionHeaders() {
        Metadata headers = HEADERS.get();
        String session = headers.get(SessionMetadata.SESSION);
        return session == null
                ? "plain"
                : String.join(
                        " ",
                        session.replaceFirst("^0+", ""),
                        headers.get(SessionMetadata.SEQUENCE),
                        headers.get(SessionMetadata.FIRST_INCOMPLETE));
    }

    private final class FakeKvService extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> observer) {
            puts.add(sessionHeaders());
            reply(putReplies, observer, PutResponse.getDefaultInstance());
            putReceived.release();
        }

        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
            txns.add(sessionHeaders());
            reply(txnReplies, observer, TxnResponse.getDefaultInstance());
        }
    }

    private final class FakeSessionService extends SessionGrpc.SessionImplBase {
        @Override
        public void check(
                SessionCheckRequest request, StreamObserver<SessionCheckResponse> observer) {
            checks.incrementAndGet();
            if (sessionHeaders().equals("plain")) {
                observer.onError(SessionMetadata.Failure.MALFORMED.status().asException());
            } else {
                reply(checkReplies, observer, SessionCheckResponse.getDefaultInstance());
            }
        }

        @Override
        public void open(SessionOpenRequest request, StreamObserver<SessionOpenResponse> observer) {
            SessionOpenResponse response =
                    SessionOpenResponse.newBuilder()
                            .setID("%032d".formatted(opens.incrementAndGet()))
                            .setTTL(3600)
                            .setWindow(window)
                            .build();
            reply(openReplies, observer, response);
        }

        @Override
        public void close(
                SessionCloseRequest request, StreamObserver<SessionCloseResponse> observer) {
            closed.add(Integer.valueOf(request.getID()));
            reply(closeReplies, observer, SessionCloseResponse.getDefaultInstance());
        }
    }
}
