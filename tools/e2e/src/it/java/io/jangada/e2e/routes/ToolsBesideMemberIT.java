package io.jangada.e2e.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.MemoryCgroup;
import io.jangada.e2e.support.TestProcess;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Tools share the smallest memory limit with a member, as under {@code kubectl exec}. LauncherTest,
 * ToolMemoryGuardTest and PagedGetTest cover the rules.
 */
@Tag("slow")
final class ToolsBesideMemberIT {
    private static final int VALUES = 29;
    private static final int VALUE_BYTES = 1_000_000;

    @Test
    void toolsWorkOrGiveWay(@TempDir(factory = DiskTempDirFactory.class) Path folder)
            throws Exception {
        try (MemoryCgroup cgroup = MemoryCgroup.create(MemoryBudget.BYTES_MIN);
                SmallestMember member = new SmallestMember(folder, cgroup.commandPrefix(), "")) {
            Tools.require(cgroup.isEnforced(), "cannot create a cgroup with a memory limit");
            String endpoints = "--endpoints=" + member.endpoint();
            String timeout = "--command-timeout=60s";
            for (int i = 0; i < VALUES; i++) {
                JangadaCommand.runClient(
                        endpoints, timeout, "put", "k" + i, "v".repeat(VALUE_BYTES));
            }
            List<String> launcher = new ArrayList<>(cgroup.commandPrefix());
            launcher.addAll(
                    List.of(
                            "env",
                            "-C",
                            folder.toString(),
                            JangadaCommand.launcher().toString(),
                            endpoints,
                            timeout));
            for (String tool :
                    List.of(
                            "endpoint status",
                            "snapshot save s.db",
                            "snapshot status s.db",
                            "snapshot restore s.db")) {
                TestProcess.ExitResult result = run(folder, launcher, tool);
                assertThat(result.status()).as(result.out()).isZero();
            }
            assertThat(run(folder, launcher, "get k --prefix").out().lines().count())
                    .isEqualTo(2 * VALUES);

            TestProcess.ExitResult whole =
                    run(folder, launcher, "get k --prefix --order=DESCEND -w json");
            assertThat(whole.status()).isEqualTo(1);
            assertThat(whole.out()).contains("out of memory");
        }
    }

    private static TestProcess.ExitResult run(Path folder, List<String> launcher, String words) {
        return TestProcess.run(
                folder, Stream.concat(launcher.stream(), Stream.of(words.split(" ", -1))).toList());
    }
}
