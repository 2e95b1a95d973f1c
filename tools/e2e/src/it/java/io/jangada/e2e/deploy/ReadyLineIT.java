package io.jangada.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Tools wait for etcd's ready line, so a member logs its text only when it serves keys. */
@Tag("long")
final class ReadyLineIT {
    private static final String READY = "ready to serve client requests";

    @TempDir private Path folder;
    private final List<String> urls =
            FreePorts.free(4).stream().map(port -> "http://127.0.0.1:" + port).toList();

    @Test
    void memberIsNotReadyWithoutAQuorum() {
        String cluster = "--initial-cluster=m0=%s,m1=%s".formatted(urls.get(1), urls.get(3));
        try (TestProcess first = start(0, cluster)) {
            first.awaitLine("not ready to serve");
            assertThat(first.log()).doesNotContain(READY);
            try (TestProcess _ = start(1, cluster)) {
                first.awaitLine(READY);
            }
        }
    }

    @Test
    void standbyIsNotReadyWithoutItsFirstCopy() {
        try (TestProcess standby = start(0, "--follow=" + urls.get(2))) {
            standby.awaitLine("not ready to serve clients yet: this standby has no copy");
            assertThat(standby.log()).doesNotContain(READY);
            try (TestProcess _ = start(1, "--initial-cluster=m1=" + urls.get(3))) {
                standby.awaitLine(READY);
                assertThat(
                                JangadaCommand.runClient(
                                        "--dial-timeout=1m",
                                        "--command-timeout=1m",
                                        "--endpoints",
                                        urls.get(0),
                                        "get",
                                        "key"))
                        .isEqualTo(new TestProcess.ExitResult("", 0));
            }
        }
    }

    private TestProcess start(int member, String flag) {
        String name = "m" + member;
        List<String> command = new ArrayList<>(JangadaCommand.server());
        command.addAll(
                List.of(
                        flag,
                        "--name=" + name,
                        "--data-dir=" + folder.resolve(name),
                        "--listen-client-urls=" + urls.get(2 * member),
                        "--advertise-client-urls=" + urls.get(2 * member),
                        "--listen-peer-urls=" + urls.get(2 * member + 1),
                        "--initial-advertise-peer-urls=" + urls.get(2 * member + 1)));
        return TestProcess.start(folder.resolve(name + ".log"), command);
    }
}
