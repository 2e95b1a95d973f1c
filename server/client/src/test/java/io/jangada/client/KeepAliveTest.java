package io.jangada.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.jangada.client.testing.FakeLeaseServer;
import io.jangada.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Tests that {@link KeepAlive} reports a lost lease neither early nor late. */
final class KeepAliveTest {
    private static final long TIMEOUT_SECONDS = 30;

    private final FakeLeaseServer server = FakeLeaseServer.start();
    private final Client client = server.client();

    KeepAliveTest() throws Exception {}

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    /** The TTL is one second. One renewal is rejected, and the next gets no response. */
    @Test
    void reportsLossWhenTtlElapsesWithoutRenewal() {
        server.ttlSeconds = 1;
        long id = client.grantLease(1).id();
        long startNanos = System.nanoTime();
        try (KeepAlive keepAlive = client.keepAlive(id, _ -> {})) {
            server.renewals.add(CompletableFuture.completedFuture(Status.PERMISSION_DENIED));
            server.renewals.add(new CompletableFuture<>());
            assertThat(keepAlive.lost()).succeedsWithin(Duration.ofSeconds(TIMEOUT_SECONDS));
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                    .isGreaterThanOrEqualTo(Duration.ofSeconds(1));
            assertThat(server.renewalTimeoutsMillis.stream().skip(1))
                    .as("no renewal after the first may outlast the lease")
                    .allMatch(millis -> millis <= 1000);
        }
    }

    /** The next renewal is due a second later, when gRPC has already shut down its threads. */
    @Test
    void reportsLossAfterClientIsClosed() {
        try (KeepAlive keepAlive = client.keepAlive(1, _ -> {})) {
            client.close();
            server.close();
            assertThat(keepAlive.lost()).succeedsWithin(Duration.ofSeconds(TIMEOUT_SECONDS));
        }
    }

    @Test
    void keepsRenewingWhenListenerThrows() throws Exception {
        RuntimeException fault = new IllegalStateException("the listener failed");
        List<Throwable> faults = new CopyOnWriteArrayList<>();
        Thread.currentThread().setUncaughtExceptionHandler((_, thrown) -> faults.add(thrown));
        CountDownLatch renewals = new CountDownLatch(2);
        try (KeepAlive keepAlive =
                client.keepAlive(
                        1,
                        _ -> {
                            renewals.countDown();
                            if (renewals.getCount() == 1) {
                                throw fault;
                            }
                        })) {
            assertThat(renewals.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(keepAlive.lost()).isNotDone();
            assertThat(faults).containsExactly(fault);
        } finally {
            Thread.currentThread().setUncaughtExceptionHandler(null);
        }
    }

    @Test
    void doesNotCallListenerAfterClose() throws Exception {
        CountDownLatch renewals = new CountDownLatch(2);
        CompletableFuture<Status> late = new CompletableFuture<>();
        try (KeepAlive _ = client.keepAlive(1, _ -> renewals.countDown())) {
            server.renewals.add(late);
            Await.until(() -> server.renewals.isEmpty());
        }
        late.complete(Status.OK);
        assertThat(renewals.await(100, TimeUnit.MILLISECONDS)).isFalse();
    }
}
