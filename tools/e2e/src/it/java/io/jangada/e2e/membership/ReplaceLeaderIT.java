package io.jangada.e2e.membership;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;

/** A fourth member joins and the original leader is removed, under load. */
@Tag("slow")
final class ReplaceLeaderIT {
    /** Twice the limit for an idle machine. */
    private static final Duration GAP_MAX = Duration.ofSeconds(2);

    @Test
    void losesNothingAndKeepsWriting() {
        assertThat(LeaderReplacementScenario.run()).isLessThan(GAP_MAX);
    }
}
