package io.jangada.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.jangada.client.testing.FakeLeaseServer;
import io.jangada.client.testing.FakeServer;
import io.jangada.testing.Timeouts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;

/**
 * Tests that the client keeps working while the application fills the JVM's common pool with
 * blocking tasks.
 */
final class SaturatedCommonPoolTest {
    private static final long TIMEOUT_SECONDS = 60;

    private final CountDownLatch release = new CountDownLatch(1);

    @BeforeEach
    void saturateCommonPool() throws Exception {
        int threads = ForkJoinPool.getCommonPoolParallelism();
        CountDownLatch busy = new CountDownLatch(threads);
        for (int i = 0; i < threads; i++) {
            ForkJoinPool.commonPool()
                    .execute(() -> {
                        busy.countDown();
                        try {
                            release.await();
                        } catch (InterruptedException stopped) {
                            Thread.currentThread().interrupt();
                        }
                    });
        }
        busy.await();
    }

    @AfterEach
    void releaseCommonPool() {
        release.countDown();
    }

    @Test
    void renewsLeases() throws Exception {
        CountDownLatch renewals = new CountDownLatch(2);
        try (FakeLeaseServer server = FakeLeaseServer.start();
                Client client = server.client();
                KeepAlive _ = client.keepAlive(1, _ -> renewals.countDown())) {
            assertThat(renewals.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void retriesCalls() throws Exception {
        Timeouts.shortThenGenerous(Duration.ofSeconds(5), SaturatedCommonPoolTest::assertRetries);
    }

    private static void assertRetries(Duration timeout) throws Exception {
        try (FakeServer server =
                        FakeServer.start(new FakeServer.Behaviour.Reject(Status.UNAVAILABLE));
                Client client = Client.connect(server.endpoint())) {
            assertThat(client.withTimeout(timeout).async().get(Operation.Get.of(Range.key("k"))))
                    .failsWithin(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            assertThat(server.ranges).hasSizeGreaterThan(1);
        }
    }
}
