package io.jangada.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Under the usual umask, no other user can read a file that holds keys, values or settings. */
@Tag("long")
final class PrivateFilesIT {
    @TempDir private Path logs;
    @TempDir private Path files;

    @Test
    void memberAndToolsCreateOnlyPrivateFiles() throws IOException {
        List<Integer> ports = FreePorts.free(2);
        String client = "http://127.0.0.1:" + ports.getFirst();
        String peer = "http://127.0.0.1:" + ports.getLast();
        List<String> server =
                launcher(
                        "server",
                        "--data-dir=data",
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--log-outputs=stderr,log/member.log",
                        "--audit-log-path=audit.log",
                        "--backup-to=" + Files.createDirectory(files.resolve("target")));
        try (TestProcess member = TestProcess.start(logs.resolve("member"), server)) {
            member.awaitLine("ready to serve client requests");
            assertThat(run("--endpoints", client, "put", "password", "secret")).isZero();
            assertThat(run("--endpoints", client, "snapshot", "save", "saved.db")).isZero();
            Await.until(
                    "a full backup", () -> run("backup", "export", "--from=target", "out.db") == 0);
        }
        assertThat(run("snapshot", "restore", "saved.db", "--data-dir", "restored")).isZero();

        try (Stream<Path> all = Files.walk(files)) {
            List<Path> created = all.filter(Files::isRegularFile).toList();
            assertThat(created).contains(files.resolve("log/member.log"), files.resolve("out.db"));
            for (Path file : created) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .as(file.toString())
                        .endsWith("------");
            }
        }
    }

    private int run(String... arguments) {
        return TestProcess.run(logs, launcher(arguments)).status();
    }

    private List<String> launcher(String... arguments) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "sh",
                                "-c",
                                "umask 022 && cd \"$0\" && exec \"$@\"",
                                files.toString(),
                                JangadaCommand.launcher().toString()));
        command.addAll(List.of(arguments));
        return command;
    }
}
