package io.jangada.transport.internal.rpc;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.jangada.node.internal.advice.LogText;
import io.jangada.raft.Bytes;
import io.jangada.transport.internal.codec.BytesMarshaller;
import io.jangada.transport.internal.socket.GrpcServer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Serves administrators on the peer port. Each call has a thread of its own, since that port's
 * calls arrive on the Raft thread. No request is read before its caller is authorized.
 */
public final class AdminCallService {
    static final int CALLS_MAX = 8;
    private static final String SERVICE = "jangada.raft.v1.Admin";
    static final MethodDescriptor<Bytes, Bytes> METHOD =
            MethodDescriptor.newBuilder(BytesMarshaller.INSTANCE, BytesMarshaller.INSTANCE)
                    .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                    .setFullMethodName(SERVICE + "/Call")
                    .build();

    private static final long STALL_SECONDS = 60;

    static final String CHALLENGE_TRAILER = "jangada-challenge";
    static final String PROOF_HEADER = "jangada-proof";

    /**
     * Who has made a call.
     *
     * @param certificate null without mutual TLS
     * @param localAddress this member's end of the connection
     * @param proof the caller's answer to a {@link ChallengeException}
     */
    public record Caller(
            @Nullable X509Certificate certificate,
            @Nullable SocketAddress address,
            @Nullable SocketAddress localAddress,
            @Nullable String proof) {}

    /** The caller receives the message of an exception. */
    public interface Handler {
        /** Throws unless the caller is an administrator. It may block. */
        void authorize(Caller caller) throws IOException;

        /** It may block. The thread is interrupted if the caller goes away. */
        void handle(Caller caller, Bytes request, ResponseSink responses)
                throws IOException, InterruptedException;

        /** Notes a call that got no thread. Called on the Raft thread, so it must not block. */
        default void onOverload(Caller caller, String reason) {}
    }

    /** Takes the responses of one call, and blocks while their reader is behind. */
    public interface ResponseSink {
        void accept(Bytes response) throws IOException;
    }

    private final Handler handler;
    private final Semaphore freeCalls = new Semaphore(CALLS_MAX);

    private AdminCallService(Handler handler) {
        this.handler = handler;
    }

    public static ServerServiceDefinition of(Handler handler) {
        AdminCallService service = new AdminCallService(handler);
        return ServerServiceDefinition.builder(SERVICE)
                .addMethod(METHOD, (call, headers) -> service.start(call, headers))
                .build();
    }

    private ServerCall.Listener<Bytes> start(ServerCall<Bytes, Bytes> call, Metadata headers) {
        Caller caller = callerOf(call, headers);
        if (!freeCalls.tryAcquire()) {
            String reason = CALLS_MAX + " administrative commands are running; try again later";
            handler.onOverload(caller, reason);
            call.close(Status.RESOURCE_EXHAUSTED.withDescription(reason), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        InboundCall inbound = new InboundCall(call, caller);
        inbound.thread.start();
        return inbound;
    }

    private static Caller callerOf(ServerCall<Bytes, Bytes> call, Metadata headers) {
        return new Caller(
                GrpcServer.callerCertificate(call),
                call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                headers.get(key(PROOF_HEADER)));
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    private final class InboundCall extends ServerCall.Listener<Bytes> {
        private final ServerCall<Bytes, Bytes> call;
        private final Caller caller;
        private final CompletableFuture<Bytes> request = new CompletableFuture<>();
        private final Semaphore ready = new Semaphore(0);
        private final Thread thread =
                Thread.ofPlatform().name("jangada-admin").daemon().unstarted(this::run);

        InboundCall(ServerCall<Bytes, Bytes> call, Caller caller) {
            this.caller = caller;
            this.call = call;
        }

        private void run() {
            Status status = Status.PERMISSION_DENIED;
            Metadata trailers = new Metadata();
            try {
                handler.authorize(caller);
                status = Status.ABORTED;
                call.request(1);
                call.sendHeaders(new Metadata());
                handler.handle(caller, request.get(STALL_SECONDS, TimeUnit.SECONDS), this::send);
                status = Status.OK;
            } catch (IOException
                    | InterruptedException
                    | ExecutionException
                    | TimeoutException
                    | RuntimeException failure) {
                if (failure instanceof ChallengeException challenged) {
                    trailers.put(key(CHALLENGE_TRAILER), challenged.challenge());
                }
                status =
                        status.withDescription(
                                LogText.sanitize(
                                        Objects.requireNonNullElse(
                                                failure.getMessage(), failure.toString())));
            } finally {
                freeCalls.release();
                if (!call.isCancelled()) {
                    call.close(status, trailers);
                }
            }
        }

        private void send(Bytes response) throws IOException {
            try {
                while (!call.isReady()) {
                    if (call.isCancelled() || !ready.tryAcquire(STALL_SECONDS, TimeUnit.SECONDS)) {
                        throw new IOException("the caller has stopped reading");
                    }
                }
            } catch (InterruptedException cancelled) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the caller has gone away");
            }
            call.sendMessage(response);
        }

        @Override
        public void onMessage(Bytes message) {
            request.complete(message);
        }

        @Override
        public void onReady() {
            ready.release();
        }

        @Override
        public void onCancel() {
            thread.interrupt();
        }
    }
}
