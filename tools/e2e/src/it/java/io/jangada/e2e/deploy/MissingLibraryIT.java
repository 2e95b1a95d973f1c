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

/** Starts a member that cannot load the storage engine's native library. */
@Tag("long")
final class MissingLibraryIT {
    @TempDir private Path folder;

    @Test
    void refusesToStartAndNamesTheLibrary() {
        String nowhere = folder.resolve("missing").toString();
        List<String> options =
                List.of("-Djava.library.path=" + nowhere, "-Djava.io.tmpdir=" + nowhere);
        List<String> command = new ArrayList<>(JangadaCommand.server(options));
        String peer = "http://127.0.0.1:" + FreePorts.free(1).getFirst();
        command.addAll(
                List.of(
                        "--data-dir=" + folder.resolve("data"),
                        "--listen-client-urls=http://127.0.0.1:0",
                        "--advertise-client-urls=http://127.0.0.1:9",
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=default=" + peer));

        TestProcess.ExitResult refused = TestProcess.run(folder, command);

        assertThat(refused.status()).as(refused.out()).isEqualTo(JangadaCommand.NOT_STARTED);
        assertThat(refused.out()).contains("native library");
    }
}
