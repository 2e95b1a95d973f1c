package io.jangada.kubernetes;

import static io.jangada.kubernetes.FakeStatefulSet.pod;
import static io.jangada.kubernetes.FakeStatefulSet.voters;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.time.Duration;

final class ClusterExitTest {
    private final FakeStatefulSet set = new FakeStatefulSet();
    private final ClusterExit exit = new ClusterExit(pod(2), set, set);

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 5})
    void stopsAtOnceUnlessScaledAway(int replicas) {
        set.replicas = replicas;
        assertThat(exit.findReasonToStay(Duration.ZERO)).isNull();
    }

    @Test
    void staysUntilRemovedEvenIfKubernetesFails() {
        set.replicas = 1;
        set.respond(voters(0, 1, 2), 0, 1);
        assertThat(exit.findReasonToStay(Duration.ZERO)).contains("scaled away, and stays");
        set.failure = new IOException("timeout");
        assertThat(exit.findReasonToStay(Duration.ofHours(1))).contains("scaled away, and stays");
        set.respond(voters(0, 1), 0, 1);
        assertThat(exit.findReasonToStay(Duration.ofHours(1))).isNull();
    }

    @Test
    void stopsWhenTheReleaseIsUninstalled() {
        set.replicas = 1;
        assertThat(exit.findReasonToStay(Duration.ZERO)).isNotNull();
        set.failure = new StatefulSetApi.RefusedException("not found");
        assertThat(exit.findReasonToStay(Duration.ZERO)).isNull();
    }

    @Test
    void assumesARestartIfKubernetesStaysUnreachable() {
        set.failure = new IOException("timeout");
        assertThat(exit.findReasonToStay(Duration.ZERO)).contains("timeout");
        assertThat(exit.findReasonToStay(ClusterExit.UNKNOWN_REASON_WAIT)).isNull();
    }
}
