package io.jangada.transport.internal.rpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.raft.Bytes;
import io.jangada.transport.Address;
import io.jangada.transport.PeerTls;
import io.jangada.transport.internal.socket.SeedCalls;
import io.jangada.transport.internal.socket.TransportSockets;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Makes blocking calls of an {@link AdminCallService}, each on sockets of its own. */
public record AdminCaller(
        Address address,
        @Nullable PeerTls tls,
        Duration timeout,
        Supplier<TransportSockets> sockets) {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Passes the responses to {@code sink} on the call's own event loop, so a slow sink holds the
     * member back. All are requested at once, because the server module's sockets drop unrequested
     * ones when a stream ends.
     */
    public void call(Bytes request, AdminCallService.ResponseSink sink) throws IOException {
        try (SeedCalls calls = new SeedCalls(sockets.get())) {
            ClientCall<Bytes, Bytes> call =
                    calls.connect(address, tls, CONNECT_TIMEOUT)
                            .newCall(
                                    AdminCallService.METHOD,
                                    CallOptions.DEFAULT.withDeadlineAfter(
                                            timeout.toMillis(), TimeUnit.MILLISECONDS));
            CompletableFuture<@Nullable IOException> ended = new CompletableFuture<>();
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onMessage(Bytes response) {
                            try {
                                if (!ended.isDone()) {
                                    sink.accept(response);
                                }
                            } catch (IOException failure) {
                                ended.complete(failure);
                            }
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            ended.complete(
                                    status.isOk()
                                            ? null
                                            : new CallFailure(
                                                    address, status, /* refused= */ false));
                        }
                    },
                    new Metadata());
            call.request(Integer.MAX_VALUE);
            call.sendMessage(request);
            call.halfClose();
            IOException failure = ended.join();
            if (failure != null) {
                throw failure;
            }
        }
    }
}
