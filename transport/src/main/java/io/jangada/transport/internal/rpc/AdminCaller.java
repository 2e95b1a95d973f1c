package io.jangada.transport.internal.rpc;

import io.grpc.Status;
import io.jangada.raft.Bytes;
import io.jangada.transport.Address;
import io.jangada.transport.PeerTls;
import io.jangada.transport.internal.codec.Headers;
import io.jangada.transport.internal.socket.SeedCalls;
import io.jangada.transport.internal.socket.StreamListener;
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
     * member back.
     */
    public void call(Bytes request, AdminCallService.ResponseSink sink) throws IOException {
        try (SeedCalls calls = new SeedCalls(sockets.get())) {
            CompletableFuture<@Nullable IOException> ended = new CompletableFuture<>();
            StreamListener listener =
                    new StreamListener() {
                        @Override
                        public boolean onMessage(Bytes response) {
                            try {
                                if (!ended.isDone()) {
                                    sink.accept(response);
                                }
                            } catch (IOException failure) {
                                ended.complete(failure);
                            }
                            return true;
                        }

                        @Override
                        public void onClosed(Status status, Headers trailers) {
                            ended.complete(
                                    status.isOk()
                                            ? null
                                            : new CallFailure(
                                                    address, status, /* refused= */ false));
                        }
                    };
            calls.connect(address, tls, CONNECT_TIMEOUT)
                    .call(
                            AdminCallService.METHOD.getFullMethodName(),
                            new Headers(),
                            request,
                            TimeUnit.NANOSECONDS.convert(timeout),
                            listener);
            IOException failure = ended.join();
            if (failure != null) {
                throw failure;
            }
        }
    }
}
