package io.jangada.client.internal.retry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** Tests endpoint rotation and backoff. */
final class EndpointsTest {

    private static final long NOW = -5; // monotonic time may be negative

    @Test
    void selectsRoundRobin() {
        Endpoints endpoints = new Endpoints(3, 1);
        assertThat(select(endpoints, NOW, 5)).containsExactly(1, 2, 0, 1, 2);
    }

    @Test
    void skipsFailedEndpointDuringBackoff() {
        Endpoints endpoints = new Endpoints(3, 0);
        endpoints.failed(1, NOW, 0.5);
        assertThat(select(endpoints, NOW, 4)).containsExactly(0, 2, 0, 2);
        assertThat(select(endpoints, NOW + Endpoints.BACKOFF_NANOS_MIN - 1, 2))
                .containsExactly(0, 2);
        assertThat(select(endpoints, NOW + Endpoints.BACKOFF_NANOS_MIN, 3))
                .containsExactly(0, 1, 2);
    }

    @Test
    void backoffDoublesUpToLimit() {
        Endpoints endpoints = new Endpoints(2, 0);
        long now = NOW;
        for (int failure = 0; failure < 40; failure++) {
            endpoints.failed(0, now, 0.5);
            long backoffNanos =
                    Math.min(
                            Endpoints.BACKOFF_NANOS_MAX,
                            Endpoints.BACKOFF_NANOS_MIN << Math.min(failure, 10));
            assertThat(select(endpoints, now + backoffNanos - 1, 2)).containsExactly(1, 1);
            now += backoffNanos;
        }
    }

    @Test
    void responseEndsBackoff() {
        Endpoints endpoints = new Endpoints(2, 0);
        endpoints.failed(0, NOW, 0.5);
        endpoints.answered(0);
        assertThat(select(endpoints, NOW, 2)).containsExactly(0, 1);
    }

    @Test
    void selectsEarliestBackoffEndWhenAllFailed() {
        Endpoints endpoints = new Endpoints(3, 0);
        endpoints.failed(0, NOW + 20, 0.5);
        endpoints.failed(1, NOW + 10, 0.5);
        endpoints.failed(2, NOW + 30, 0.5);
        assertThat(select(endpoints, NOW + 30, 2)).containsExactly(1, 1);
    }

    @Test
    void selectsSoleEndpointDespiteBackoff() {
        Endpoints endpoints = new Endpoints(1, 0);
        endpoints.failed(0, NOW, 0.9);
        assertThat(endpoints.next(NOW)).isZero();
    }

    @Test
    void rejectsInvalidArguments() {
        assertThatThrownBy(() -> new Endpoints(0, 0)).hasMessageContaining("count=0");
        assertThatThrownBy(() -> new Endpoints(2, 2)).hasMessageContaining("first=2");
    }

    private static int[] select(Endpoints endpoints, long now, int count) {
        int[] selected = new int[count];
        for (int i = 0; i < count; i++) {
            selected[i] = endpoints.next(now);
        }
        return selected;
    }
}
