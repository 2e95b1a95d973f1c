package io.jangada.transport.internal.mux;

import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.jangada.raft.Bytes;
import io.jangada.transport.Address;
import io.jangada.transport.internal.codec.ConnectionType;
import io.jangada.transport.internal.connection.PeerService;
import io.jangada.transport.internal.handshake.RateLimitedLog;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Both sides of a request from one host to another. Thread-safe. */
final class HostRequests {
    private HostRequests() {}

    static CompletableFuture<Bytes> ask(
            OutboundLinks links, Address host, Bytes request, Duration timeout) {
        ResponseObserver observer = new ResponseObserver();
        if (request.size() > SharedSockets.REQUEST_BYTES_MAX) {
            observer.onError(
                    LinkProtocol.tooLarge(request.size(), SharedSockets.REQUEST_BYTES_MAX)
                            .asException());
        } else {
            CallOptions options =
                    CallOptions.DEFAULT
                            .withDeadlineAfter(
                                    TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS)
                            .withExecutor(links.context::runOffLoop);
            // A large request delays no vote and no entry on the snapshot link.
            VirtualChannel channel = new VirtualChannel(links, host, 0, ConnectionType.SNAPSHOT);
            ClientCalls.asyncUnaryCall(
                    channel.newCall(LinkProtocol.REQUEST, options), request, observer);
        }
        return observer.result;
    }

    static ServerServiceDefinition service(LinkContext context, HostRequestHandler handler) {
        return ServerServiceDefinition.builder(LinkProtocol.SERVICE)
                .addMethod(
                        LinkProtocol.REQUEST, (call, headers) -> startCall(context, handler, call))
                .build();
    }

    private static ServerCall.Listener<Bytes> startCall(
            LinkContext context, HostRequestHandler handler, ServerCall<Bytes, Bytes> call) {
        X509Certificate caller = PeerService.peerCertificate(call);
        if (caller == null && context.settings.tls() != null) {
            return LinkProtocol.refuse(
                    call,
                    Status.UNAUTHENTICATED.withDescription(
                            "requests between hosts need mutual TLS, but the caller showed no"
                                    + " certificate"));
        }
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Bytes request) {
                var unused =
                        CompletableFuture.completedFuture(request)
                                .thenComposeAsync(
                                        bytes -> handler.handle(bytes, caller), context::runOffLoop)
                                .whenComplete(
                                        (response, failure) -> respond(call, response, failure));
            }
        };
    }

    private static void respond(
            ServerCall<Bytes, Bytes> call, @Nullable Bytes response, @Nullable Throwable failure) {
        Status status = Status.OK;
        if (failure != null) {
            // The stage has wrapped the handler's failure.
            Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
            status =
                    Status.ABORTED.withDescription(
                            Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
        } else if (response != null && response.size() > SharedSockets.REQUEST_BYTES_MAX) {
            status = LinkProtocol.tooLarge(response.size(), SharedSockets.REQUEST_BYTES_MAX);
        } else if (response != null) {
            call.sendMessage(response);
        }
        call.close(status, new Metadata());
    }

    private static final class ResponseObserver implements StreamObserver<Bytes> {
        final CompletableFuture<Bytes> result = new CompletableFuture<>();

        @Override
        public void onNext(Bytes response) {
            result.complete(response);
        }

        @Override
        public void onError(Throwable failure) {
            String reason = String.valueOf(Status.fromThrowable(failure).getDescription());
            result.completeExceptionally(new IOException(RateLimitedLog.sanitize(reason), failure));
        }

        @Override
        public void onCompleted() {
            if (!result.isDone()) {
                result.completeExceptionally(new IOException("the host sent no response"));
            }
        }
    }
}
