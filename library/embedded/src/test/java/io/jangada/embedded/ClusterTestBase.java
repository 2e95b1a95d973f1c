package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Gives each test a {@link TestCluster}, and closes it afterwards. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class ClusterTestBase {
    @TempDir Path root;
    TestCluster cluster;

    @BeforeEach
    void createCluster() {
        cluster = new TestCluster(root);
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    static RaftException assertFails(
            CompletableFuture<?> request, FailureReason reason, String message) {
        RaftException failure = TestCluster.failureOf(request);
        assertThat(failure).hasMessageContaining(message);
        assertThat(failure.reason()).isEqualTo(reason);
        return failure;
    }

    /** Repeats a request with a short timeout, which may end before its first attempt does. */
    static RaftException awaitTimeout(Supplier<CompletableFuture<?>> request, String message) {
        while (true) {
            RaftException failure = TestCluster.failureOf(request.get());
            if (String.valueOf(failure.getMessage()).contains(message)) {
                assertThat(failure.reason()).isEqualTo(FailureReason.TIMED_OUT);
                return failure;
            }
        }
    }

    static void assertRejected(RaftOutcome<Long> outcome, FailureReason reason) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        RaftOutcome.Rejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(reason));
    }
}
