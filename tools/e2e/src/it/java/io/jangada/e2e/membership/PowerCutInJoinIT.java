package io.jangada.e2e.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.EngineActivity;
import io.jangada.e2e.support.LoopDisks;
import io.jangada.e2e.support.RandomValues;
import io.jangada.e2e.support.Strace;
import io.jangada.e2e.support.WriteLoad;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A joining member loses power while it turns the leader's snapshot into its storage engine. */
@Tag("slow")
final class PowerCutInJoinIT {
    private static final int VALUES = 100;

    /**
     * In the import, when the imported engine is opened, and when it has replaced the empty engine
     * that the member starts with.
     */
    private static final List<SyscallStep> STEPS =
            List.of(
                    new SyscallStep("fsync", "store/engine-2/CURRENT", 1),
                    new SyscallStep("fsync", "store/engine-2", 1),
                    new SyscallStep("openat", "store/engine-1.inactive", 1));

    @RegisterExtension
    static final EndToEndCluster CLUSTER = EndToEndCluster.of(EngineActivity.flags());

    @Test
    void joinCompletesAfterPowerCuts() throws Exception {
        Strace.require();
        RandomValues.write(CLUSTER.client(), VALUES);
        try (WriteLoad _ = WriteLoad.start(CLUSTER, 1)) {
            EngineActivity.await(CLUSTER, 0, 1, 2);
        }
        LoopDisks disks = new LoopDisks(1);
        try {
            disks.open(Files.createDirectory(CLUSTER.directory().resolve("disks")));
            join(disks);
        } finally {
            disks.close();
        }
    }

    private static void join(LoopDisks disks) {
        Path folder = disks.data(0).resolveSibling("");
        try (JoiningMember joiner = new JoiningMember("joiner", folder, EngineActivity.flags())) {
            var _ = joiner.add(CLUSTER.client(), false);
            for (SyscallStep step : STEPS) {
                Path trace = CLUSTER.directory().resolve("trace");
                joiner.start(
                        CLUSTER.initialCluster(),
                        step.injectingPrefix(
                                SyscallStep.InjectedFault.KILLED,
                                joiner.data(),
                                List.of(""),
                                trace));
                // The kill stops the member at the step, and the cut discards what it left
                // unsynced.
                assertThat(joiner.program().awaitExit())
                        .as("%s: %s", step, joiner.log())
                        .isEqualTo(137);
                disks.cutPower(0);
                disks.mountAgain(0);
            }
            joiner.start(CLUSTER.initialCluster());
            joiner.awaitServing();
            RandomValues.check(joiner.client(), VALUES);
        }
    }
}
