package io.jangada.transport.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status.Code;
import io.jangada.raft.Bytes;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.transport.Address;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

@Timeout(120)
final class ClientCallServerTest {
    private static final int BUDGET = 256 << 10;
    private static final int FREE = ClientCallServer.bytesForCalls(BUDGET);
    private static final Duration PATIENCE = ClientCallServer.TIMEOUT_MAX;

    private final int port = FreePorts.free();
    private final Address address = Objects.requireNonNull(Address.of("http://127.0.0.1:" + port));
    private final ClientChannels channels = new ClientChannels(null);

    @AfterEach
    void closeChannels() {
        channels.close();
    }

    private CompletableFuture<Bytes> call(Bytes request, Duration timeout) {
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(sent -> channels.call(address, sent, timeout), channels.loop());
    }

    private void assertFails(int bytes, Duration timeout, Code code, boolean mayHaveRun) {
        assertThatThrownBy(call(zeros(bytes), timeout)::join)
                .cause()
                .isInstanceOfSatisfying(
                        CallFailure.class,
                        failure -> {
                            assertThat(failure.code()).isEqualTo(code);
                            assertThat(failure.mayHaveRun()).isEqualTo(mayHaveRun);
                        });
    }

    private static Bytes zeros(int count) {
        return Bytes.owned(new byte[count]);
    }

    @Test
    void carriesMessagesUpToTheLimit() throws IOException {
        try (var _ =
                new ClientCallServer(address, null, 16 << 20, CompletableFuture::completedFuture)) {
            for (int size : List.of(0, 1, ChunkedMessage.CHUNK_BYTES, ChunkedMessage.BYTES_MAX)) {
                byte[] message = new byte[size];
                new Random(size).nextBytes(message);
                assertThat(call(Bytes.owned(message), PATIENCE).join())
                        .isEqualTo(Bytes.owned(message));
            }
            assertFails(ChunkedMessage.BYTES_MAX + 1, PATIENCE, Code.INVALID_ARGUMENT, false);
            assertFails(1, Duration.ofHours(1), Code.INVALID_ARGUMENT, false);
        }
    }

    @Test
    void aRefusedConnectionHasRunNothing() {
        assertFails(1, PATIENCE, Code.UNAVAILABLE, false);
    }

    @Test
    void anAbandonedCallHoldsItsBytesUntilTheHandlerEnds() throws IOException {
        CompletableFuture<Bytes> received = new CompletableFuture<>();
        CompletableFuture<Bytes> response = new CompletableFuture<>();
        try (var server =
                new ClientCallServer(
                        address,
                        null,
                        BUDGET,
                        request ->
                                received.complete(request)
                                        ? response
                                        : CompletableFuture.completedFuture(zeros(FREE + 1)))) {
            try (ClientChannels leaving = new ClientChannels(null)) {
                var _ =
                        leaving.loop()
                                .submit(() ->
                                        leaving.call(address, zeros(FREE / 2), PATIENCE).isDone());
                received.join();
            }
            assertFails(FREE / 2, PATIENCE, Code.RESOURCE_EXHAUSTED, false);
            response.complete(Bytes.EMPTY);
            Await.until(() -> server.freeBytes() == FREE);

            // Now the request fits, but its response does not.
            assertFails(FREE / 2, PATIENCE, Code.RESOURCE_EXHAUSTED, true);
            Await.until(() -> server.freeBytes() == FREE);
        }
    }

    @Test
    void closesConnectionsBeyondTheBudget() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (var _ =
                        new ClientCallServer(
                                address, null, BUDGET, CompletableFuture::completedFuture);
                Socket first = new Socket(loopback, port);
                Socket second = new Socket(loopback, port);
                Socket third = new Socket(loopback, port)) {
            assertThat(first.getInputStream().read()).isNotNegative();
            assertThat(second.getInputStream().read()).isNotNegative();
            assertFails(1, PATIENCE, Code.UNAVAILABLE, false);
            // The end of the stream comes although this client neither calls nor disconnects.
            assertThat(third.getInputStream().readAllBytes()).isNotEmpty();
        }
    }
}
