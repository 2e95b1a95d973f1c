package io.jangada.simtools.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

final class FaultScenarioRunTest {
    @Test
    void longestGapIncludesBothEndsOfInterval() {
        assertThat(FaultScenarioRun.longestGap(List.of(), 3, 10)).isEqualTo(7);
        assertThat(FaultScenarioRun.longestGap(List.of(8L, 9L), 3, 10)).isEqualTo(5);
        assertThat(FaultScenarioRun.longestGap(List.of(4L, 9L), 3, 10)).isEqualTo(5);
        assertThat(FaultScenarioRun.longestGap(List.of(4L, 5L), 3, 10)).isEqualTo(5);
    }
}
