package io.jangada.e2e.membership;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;

import java.time.Duration;

/** Like {@link ReplaceLeaderIT}, five times and with the promised limit of one second. */
@Tag("slow")
final class ReplaceFiveLeadersIT {
    private static final Duration GAP_MAX = Duration.ofSeconds(1);

    @RepeatedTest(5)
    @SuppressWarnings("SystemOut")
    void losesNothingAndPausesWritesForLessThanOneSecond() {
        Duration gap = LeaderReplacementScenario.run();
        System.out.println("longest time without an acknowledgement: " + gap.toMillis() + " ms");
        assertThat(gap).isLessThan(GAP_MAX);
    }
}
