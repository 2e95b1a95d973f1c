package io.jangada.node.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class ForwardTimeoutTest {
    private final ForwardTimeout timeout = new ForwardTimeout(100);

    @Test
    void expiresAfterEachElectionTimeout() {
        assertThat(expirations(1, 399, 0, true)).containsExactly(100L, 200L, 300L);
    }

    @Test
    void restartsOnProgress() {
        assertThat(expirations(1, 99, 0, true)).isEmpty();
        assertThat(expirations(100, 199, 1, true)).isEmpty();
        assertThat(expirations(200, 300, 2, true)).containsExactly(300L);
    }

    @Test
    void neverExpiresWithoutForwardedProposals() {
        assertThat(expirations(1, 1_000, 0, false)).isEmpty();
        assertThat(expirations(1_001, 1_100, 0, true)).containsExactly(1_100L);
    }

    /** Returns the times from {@code first} to {@code last} at which the timeout expires. */
    private List<Long> expirations(long first, long last, long applied, boolean hasForwarded) {
        List<Long> moments = new ArrayList<>();
        for (long now = first; now <= last; now++) {
            if (timeout.checkExpired(now, hasForwarded, applied)) {
                moments.add(now);
            }
        }
        return moments;
    }
}
