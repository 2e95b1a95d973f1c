package io.jangada.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.Tools;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Runs the launcher as process 1 of a new namespace, with a script in the place of the JVM. */
@EnabledOnOs(OS.LINUX)
final class LauncherAsInitTest {
    private static final String CONTAINER = "exec unshare --map-root-user --pid --kill-child ";

    @TempDir Path home;

    @BeforeAll
    static void requireNamespaces() throws Exception {
        Tools.require(
                new ProcessBuilder("sh", "-c", CONTAINER + "true").start().waitFor() == 0,
                "cannot create a process namespace");
    }

    @ParameterizedTest
    @CsvSource({"server, TERM, 143", "server, INT, 130", "server, HUP, 129", "verify, TERM, 143"})
    void signalEndsAJvmThatHasNoHandlerYet(String command, String signal, int status)
            throws Exception {
        assertThat(run(command, "kill -" + signal + " 1; exec sleep 20")).isEqualTo(status);
    }

    @Test
    void waitsForAGracefulStopAndPassesOnASecondSignal() throws Exception {
        String jvm =
                """
                signals=0
                trap 'signals=$((signals + 1))' TERM
                for sent in 1 2; do
                  kill 1
                  until ((signals >= sent || SECONDS > 20)); do sleep 0.01; done
                done
                exit $signals
                """;
        assertThat(run("server", jvm)).isEqualTo(2);
    }

    @Test
    void jvmIgnoresItsOwnCopyOfATerminalsSignal() throws Exception {
        assertThat(run("server", "kill -INT $$; kill -HUP $$; exit 3")).isEqualTo(3);
    }

    @Test
    void jvmReadsTheStandardInput() throws Exception {
        assertThat(run("verify <<<7", "read -r status; exit $status")).isEqualTo(7);
    }

    private int run(String command, String jvm) throws Exception {
        Files.writeString(
                Files.createDirectory(home.resolve("lib")).resolve("server.classpath"), "");
        Files.copy(
                Path.of("../../jangada"),
                Files.createDirectory(home.resolve("bin")).resolve("jangada"));
        Path java = Files.createDirectories(home.resolve("runtime/bin")).resolve("java");
        Files.writeString(java, "#!/bin/bash\n" + jvm + "\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
        return new ProcessBuilder(
                        "bash",
                        "-c",
                        CONTAINER + "env --default-signal bash bin/jangada " + command)
                .directory(home.toFile())
                .start()
                .waitFor();
    }
}
