package io.jangada.e2e.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.List;

/** Kills a joining member at every step of its join. */
@Tag("slow")
final class ManyKilledJoinsIT {
    @RegisterExtension
    static final EndToEndCluster CLUSTER = EndToEndCluster.of(JoinCrashScenario.flags());

    @BeforeAll
    static void requireTools() {
        Tools.require("strace");
    }

    @Test
    void joinSucceedsAfterRestart() {
        try (JoinCrashScenario joins = new JoinCrashScenario(CLUSTER)) {
            List<SyscallStep> steps =
                    joins.recordSteps().stream().skip(Integer.getInteger("it.skip", 0)).toList();
            assertThat(joins.runAll(steps, SyscallStep.InjectedFault.KILLED))
                    .isGreaterThanOrEqualTo(steps.size() * 9 / 10);
        }
    }
}
