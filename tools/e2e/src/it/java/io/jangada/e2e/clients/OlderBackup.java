package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A backup of a single member, which is restored with default flags while its clients run. */
record OlderBackup(EndToEndCluster cluster, Path folder) {

    void save(String... clientFlags) {
        List<String> arguments = new ArrayList<>(List.of(clientFlags));
        arguments.addAll(
                List.of("--endpoints=" + cluster.clientUrl(0), "snapshot", "save", file()));
        succeed(arguments);
    }

    /** Restores beside the member, so that it is down only for its restart. */
    void restore() throws IOException {
        Path restored = cluster.data(0).resolveSibling("restored");
        succeed(
                List.of(
                        "snapshot",
                        "restore",
                        file(),
                        "--name=" + EndToEndCluster.name(0),
                        "--data-dir=" + restored,
                        "--initial-cluster=" + cluster.initialCluster(),
                        "--initial-advertise-peer-urls=" + cluster.peer(0)));
        cluster.kill(0);
        Files.move(cluster.data(0), restored.resolveSibling("lost"));
        Files.move(restored, cluster.data(0));
        cluster.start(0);
    }

    private String file() {
        return folder.resolve("backup.db").toString();
    }

    private void succeed(List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(JangadaCommand.launcher().toString()));
        command.addAll(arguments);
        ExitResult result = TestProcess.run(folder, command);
        assertThat(result.status()).as(result.out()).isZero();
    }
}
