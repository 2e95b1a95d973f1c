package io.jangada.client.internal.retry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.client.internal.retry.Decision.Again;
import io.jangada.client.internal.retry.Decision.GiveUp;
import io.jangada.client.internal.retry.Decision.Outcome;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests each rule of {@link Retry}. A jitter of 0.5 leaves a backoff unchanged. */
final class RetryTest {

    private static final long MILLISECOND = 1_000_000;
    private static final long NOW = Long.MAX_VALUE - 1_000 * MILLISECOND; // the clock wraps soon
    private static final long DEADLINE = after(5_000);

    /** A method, because the sum may overflow, which is an error in a constant expression. */
    private static long after(long milliseconds) {
        return NOW + milliseconds * MILLISECOND;
    }

    private static Decision decide(boolean idempotent, Failure failure, int attempt) {
        return Retry.STANDARD.decide(idempotent, failure, attempt, 3, NOW, DEADLINE, 0.5);
    }

    @Test
    void retriesReadWheneverServerIsUnavailable() {
        assertThat(decide(true, Failure.NOT_SENT, 1)).isEqualTo(new Again(0));
        assertThat(decide(true, Failure.UNAVAILABLE, 1)).isEqualTo(new Again(0));
        assertThat(decide(true, Failure.SLOW, 1)).isEqualTo(new Again(0));
    }

    @Test
    void retriesWriteOnlyIfNothingWasSent() {
        assertThat(decide(false, Failure.NOT_SENT, 1)).isEqualTo(new Again(0));
        assertThat(decide(false, Failure.UNAVAILABLE, 1)).isEqualTo(new GiveUp(Outcome.UNKNOWN));
        assertThat(decide(false, Failure.SLOW, 1)).isEqualTo(new GiveUp(Outcome.UNKNOWN));
        assertThat(decide(false, Failure.BROKEN, 1)).isEqualTo(new GiveUp(Outcome.UNKNOWN));
    }

    @Test
    void rejectionIsDefiniteAndNotRetried() {
        assertThat(decide(true, Failure.REFUSED, 1)).isEqualTo(new GiveUp(Outcome.FAILED));
        assertThat(decide(false, Failure.REFUSED, 1)).isEqualTo(new GiveUp(Outcome.FAILED));
    }

    @Test
    void brokenReadFailsWithoutRetry() {
        assertThat(decide(true, Failure.BROKEN, 1)).isEqualTo(new GiveUp(Outcome.FAILED));
    }

    @Test
    void backsOffAfterEachMajorityAndDoubles() {
        long[] backoffs = new long[12];
        for (int attempt = 1; attempt <= backoffs.length; attempt++) {
            backoffs[attempt - 1] =
                    ((Again) decide(true, Failure.UNAVAILABLE, attempt)).delayNanos() / MILLISECOND;
        }
        assertThat(backoffs).containsExactly(0, 25, 0, 50, 0, 100, 0, 200, 0, 400, 0, 500);
    }

    @Test
    void jitterScalesBackoffFromHalfToOneAndAHalf() {
        Decision least = Retry.STANDARD.decide(true, Failure.SLOW, 1, 1, NOW, DEADLINE, 0.0);
        Decision most = Retry.STANDARD.decide(true, Failure.SLOW, 1, 1, NOW, DEADLINE, 0.999);
        assertThat(((Again) least).delayNanos()).isEqualTo(12_500_000);
        assertThat(((Again) most).delayNanos()).isBetween(37_400_000L, 37_500_000L);
    }

    @ParameterizedTest
    @EnumSource(
            value = Failure.class,
            names = {"NOT_SENT", "UNAVAILABLE", "SLOW"})
    void givesUpIfBackoffWouldReachDeadline(Failure failure) {
        long deadline = NOW + 25 * MILLISECOND;
        assertThat(Retry.STANDARD.decide(true, failure, 2, 3, NOW, deadline, 0.5))
                .isEqualTo(new GiveUp(Outcome.FAILED));
        assertThat(Retry.STANDARD.decide(true, failure, 2, 3, NOW, deadline + 1, 0.5))
                .isEqualTo(new Again(25 * MILLISECOND));
    }

    @Test
    void attemptsAreBounded() {
        assertThat(decide(true, Failure.UNAVAILABLE, 99)).isInstanceOf(Again.class);
        assertThat(decide(true, Failure.UNAVAILABLE, 100)).isEqualTo(new GiveUp(Outcome.FAILED));
    }

    @Test
    void onlyIdempotentCallAbandonsSlowServer() {
        Retry retry = Retry.STANDARD;
        assertThat(retry.attemptNanos(true, 3, 0, NOW, DEADLINE)).isEqualTo(2_000 * MILLISECOND);
        assertThat(retry.attemptNanos(false, 3, 0, NOW, DEADLINE)).isEqualTo(5_000 * MILLISECOND);
        assertThat(retry.attemptNanos(true, 1, 0, NOW, DEADLINE)).isEqualTo(5_000 * MILLISECOND);
        assertThat(retry.attemptNanos(true, 3, 0, DEADLINE + 1, DEADLINE)).isZero();
        // Without doubling, a request that is slow on every server would never complete.
        long far = DEADLINE + 55_000 * MILLISECOND;
        assertThat(retry.attemptNanos(true, 3, 1, NOW, far)).isEqualTo(4_000 * MILLISECOND);
        assertThat(retry.attemptNanos(true, 3, 4, NOW, far)).isEqualTo(32_000 * MILLISECOND);
        assertThat(retry.attemptNanos(true, 3, 99, NOW, far)).isEqualTo(60_000 * MILLISECOND);
    }

    @Test
    void rejectsInvalidArguments() {
        assertThatThrownBy(() -> new Retry(0, 1, 1, 1)).hasMessageContaining("attemptsMax=0");
        assertThatThrownBy(() -> new Retry(1, 0, 1, 1)).hasMessageContaining("delayNanosMin=0");
        assertThatThrownBy(() -> new Retry(1, 2, 1, 1)).hasMessageContaining("delayNanosMax=1");
        assertThatThrownBy(() -> new Retry(1, 1, 1, 0)).hasMessageContaining("attemptNanosMax=0");
        assertThatThrownBy(() -> new Again(-1)).hasMessageContaining("negative");
    }
}
