package io.jangada.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Readiness;

import org.junit.jupiter.api.Test;

class RaftHealthIndicatorTest {
    @Test
    void stalledMemberIsOutOfServiceAndNamesItsStage() {
        Readiness stalled =
                Readiness.notReady(Readiness.Cause.STALLED, Readiness.Stage.DISK, "an fsync hangs");

        var health = RaftHealthIndicator.healthOf(stalled).build();

        assertThat(health.getStatus().getCode()).isEqualTo("OUT_OF_SERVICE");
        assertThat(health.getDetails())
                .containsEntry("stage", "disk")
                .containsEntry("reason", "an fsync hangs");
    }
}
