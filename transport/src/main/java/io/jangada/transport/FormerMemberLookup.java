package io.jangada.transport;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.transport.internal.codec.PeerMessages;
import io.jangada.transport.internal.codec.PeerProtocol;
import io.jangada.transport.internal.socket.GrpcSockets;
import io.jangada.transport.internal.socket.GrpcVersions;
import io.jangada.transport.internal.socket.ShadedPeerSockets;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Asks the other founders whether a member has already run at this server's peer URLs. The ids of a
 * restored or forced cluster do not follow from the settings, so a member that has lost its
 * directory can learn them only from a peer. Safety does not depend on the answer.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class FormerMemberLookup {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    private FormerMemberLookup() {}

    /** Makes {@code transport} answer the servers that have this cluster token or name. */
    public static void serve(GrpcTransport transport, String token) {
        transport.setClusterToken(token);
    }

    /** Like the other {@code find}, on the sockets of grpc-netty-shaded. */
    public static Optional<Joining> find(
            List<Address> founders, String token, List<String> ownUrls, @Nullable PeerTls tls) {
        return find(founders, token, ownUrls, tls, ShadedPeerSockets::new);
    }

    /**
     * Asks all {@code founders} at once, and returns the cluster of the first that has the same
     * token and has known a data directory at {@code ownUrls}. Blocks for at most five seconds.
     */
    public static Optional<Joining> find(
            List<Address> founders,
            String token,
            List<String> ownUrls,
            @Nullable PeerTls tls,
            Supplier<PeerSockets> newSockets) {
        List<Address> callable =
                founders.stream().filter(each -> tls != null || !each.tls()).toList();
        if (callable.isEmpty()) {
            return Optional.empty();
        }
        try {
            Bytes request = new PeerMessages.FormerMemberRequest(token, ownUrls).encode();
            return ask(callable, request, tls, newSockets.get());
        } catch (LinkageError failure) {
            throw GrpcVersions.incompatible(failure);
        }
    }

    private static Optional<Joining> ask(
            List<Address> founders, Bytes request, @Nullable PeerTls tls, PeerSockets sockets) {
        FirstResponse first = new FirstResponse(founders.size());
        List<ManagedChannel> channels = new ArrayList<>();
        try {
            for (Address founder : founders) {
                ManagedChannel channel =
                        GrpcSockets.channelBuilder(
                                        founder,
                                        tls,
                                        CONNECT_TIMEOUT,
                                        sockets,
                                        sockets.nextEventLoop())
                                .directExecutor()
                                .build();
                channels.add(channel);
                ClientCalls.asyncUnaryCall(
                        channel.newCall(PeerProtocol.FORMER_MEMBER, CallOptions.DEFAULT),
                        request,
                        first);
            }
            return first.await();
        } finally {
            channels.forEach(Joining::close);
            sockets.shutdown(Joining.CLOSE_TIMEOUT);
        }
    }

    /** Observes all calls, on their event loops. */
    private static final class FirstResponse implements StreamObserver<Bytes> {
        private final CompletableFuture<Optional<Bytes>> response = new CompletableFuture<>();
        private final AtomicInteger callsInFlight;

        FirstResponse(int calls) {
            this.callsInFlight = new AtomicInteger(calls);
        }

        Optional<Joining> await() {
            try {
                Optional<Bytes> reply = response.get(CALL_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
                return reply.isEmpty()
                        ? Optional.empty()
                        : Optional.of(PeerMessages.decodeMembersReply(reply.get()));
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return Optional.empty();
            } catch (ExecutionException | TimeoutException | Malformed unanswered) {
                return Optional.empty();
            }
        }

        @Override
        public void onNext(Bytes reply) {
            response.complete(Optional.of(reply));
        }

        @Override
        public void onError(Throwable failure) {
            onCompleted();
        }

        @Override
        public void onCompleted() {
            if (callsInFlight.decrementAndGet() == 0) {
                response.complete(Optional.empty());
            }
        }
    }
}
