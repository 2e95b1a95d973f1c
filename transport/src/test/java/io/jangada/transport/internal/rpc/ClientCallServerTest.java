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
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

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

    private static CompletableFuture<Bytes> echo(Bytes request, PartialResponses partial) {
        return CompletableFuture.completedFuture(request);
    }

    private static Bytes zeros(int count) {
        return Bytes.owned(new byte[count]);
    }

    @Test
    void carriesMessagesUpToTheLimit() throws IOException {
        try (var _ = new ClientCallServer(address, null, 16 << 20, ClientCallServerTest::echo)) {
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

    private CompletableFuture<Bytes> stream(Duration silenceMax, Consumer<Bytes> onPartial) {
        return CompletableFuture.completedFuture(Bytes.EMPTY)
                .thenComposeAsync(
                        sent -> channels.call(address, sent, PATIENCE, silenceMax, onPartial),
                        channels.loop());
    }

    @Test
    void onlySilenceEndsACallBeforeItsDeadline() throws IOException {
        AtomicInteger heartbeats = new AtomicInteger();
        List<Bytes> received = new CopyOnWriteArrayList<>();
        try (var _ =
                new ClientCallServer(
                        address,
                        null,
                        BUDGET,
                        (_, partial) -> {
                            partial.keepAliveWhile(() -> heartbeats.incrementAndGet() <= 4);
                            partial.send(zeros(ChunkedMessage.CHUNK_BYTES));
                            partial.send(zeros(1));
                            return new CompletableFuture<>();
                        })) {
            assertThatThrownBy(stream(Duration.ofSeconds(3), received::add)::join)
                    .cause()
                    .isInstanceOfSatisfying(
                            CallFailure.class,
                            failure -> assertThat(failure.code()).isEqualTo(Code.CANCELLED));
            // Without the heartbeats, the call would have ended after about six ticks.
            assertThat(heartbeats).hasValueGreaterThan(7);
            assertThat(received).containsExactly(zeros(ChunkedMessage.CHUNK_BYTES), zeros(1));
        }
    }

    @Test
    void aClientThatStopsReadingLosesItsCallAndFreesTheSender() throws IOException {
        Bytes large = zeros(ChunkedMessage.PAYLOAD_BYTES_MAX);
        CompletableFuture<Bytes> sent = new CompletableFuture<>();
        try (var _ =
                new ClientCallServer(
                        address,
                        null,
                        BUDGET,
                        (_, partial) -> {
                            partial.keepAliveWhile(() -> true);
                            return sent.completeAsync(() -> {
                                Collections.nCopies(20, large).forEach(partial::send);
                                return Bytes.EMPTY;
                            });
                        })) {
            assertThatThrownBy(stream(PATIENCE, _ -> sent.join())::join)
                    .hasMessageContaining("the client has read nothing for 5 s");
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
                        (request, _) ->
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
        try (var _ = new ClientCallServer(address, null, BUDGET, ClientCallServerTest::echo);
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
