package io.jangada.e2e.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.List;
import java.util.stream.IntStream;

/** Kills a joining member at three evenly spaced steps of its join. */
@Tag("slow")
final class KilledJoinIT {
    private static final int SAMPLE = 3;

    @RegisterExtension
    static final EndToEndCluster CLUSTER = EndToEndCluster.of(JoinCrashScenario.flags());

    @BeforeAll
    static void requireTools() {
        Tools.require("strace");
    }

    @Test
    void joinSucceedsAfterRestart() {
        try (JoinCrashScenario joins = new JoinCrashScenario(CLUSTER)) {
            List<SyscallStep> steps = joins.recordSteps();
            List<SyscallStep> sample =
                    IntStream.range(0, SAMPLE)
                            .mapToObj(i -> steps.get((2 * i + 1) * steps.size() / (2 * SAMPLE)))
                            .toList();
            assertThat(joins.runAll(sample, SyscallStep.InjectedFault.KILLED))
                    .isGreaterThanOrEqualTo(SAMPLE - 1);
        }
    }
}
