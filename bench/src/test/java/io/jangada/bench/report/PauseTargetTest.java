package io.jangada.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PauseTargetTest {
    @Test
    void comparesMediansWithEtcdAndTheLongestPauseWithTheTarget() {
        double[] ours = {10, 999, 20};
        double[] etcds = {40, 30, 50};

        assertThat(PauseTarget.line("SIGTERM", ours, etcds, 1000).strip())
                .isEqualTo(
                        "SIGTERM: median pause 20 ms, 0.50 of etcd's; longest 999 ms, target"
                                + " under 1000 ms: met");
        assertThat(PauseTarget.line("SIGTERM", ours, etcds, 999)).contains("MISSED");
    }
}
