package io.jangada.cli;

import static io.jangada.cli.RealEtcdctl.Invocation.line;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.jangada.cli.RealEtcdctl.Invocation;
import io.jangada.cli.RealEtcdctl.Output;
import io.jangada.cli.text.CommandConsole;
import io.jangada.testing.EtcdProcess;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;

import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs our command line and the real etcdctl against a real etcd, and checks that their output and
 * exit status are equal apart from each {@link EtcdctlDifference}.
 */
@Tag("long")
final class EtcdctlTest {

    private static final Map<String, String> LONG_TIMEOUT =
            Map.of("ETCDCTL_COMMAND_TIMEOUT", "60s");

    @TempDir private Path directory;

    @BeforeAll
    static void requireEtcd() throws Exception {
        Tools.require("etcd");
        Tools.require("etcdctl");
        String version =
                new ProcessBuilder("etcdctl", "version").start().inputReader().readAllAsString();
        Tools.require(
                version.contains("etcdctl version: 3.4."),
                "the expected bytes are those of etcdctl 3.4, not of " + version);
    }

    /** Each program gets its own fresh server, with the same IDs, so that both may write. */
    @Test
    void writingCommandsMatchEtcdctl() throws Exception {
        compareOnSeparateServers(ComparedCommandLines.writing());
    }

    @Test
    void authCommandsMatchEtcdctl() throws Exception {
        compareOnSeparateServers(ComparedCommandLines.users());
    }

    private void compareOnSeparateServers(List<Invocation> lines) throws Exception {
        int clientPort = FreePorts.free();
        int peerPort = FreePorts.free();
        List<Output> theirs = new ArrayList<>();
        try (EtcdProcess _ = EtcdProcess.start(newDirectory("theirs"), clientPort, peerPort)) {
            for (Invocation line : lines) {
                theirs.add(RealEtcdctl.etcdctl(directory, clientPort, line));
            }
        }
        try (EtcdProcess _ = EtcdProcess.start(newDirectory("ours"), clientPort, peerPort)) {
            SoftAssertions softly = new SoftAssertions();
            for (int i = 0; i < lines.size(); i++) {
                compare(softly, lines.get(i), theirs.get(i), runOurs(clientPort, lines.get(i)));
            }
            softly.assertAll();
        }
        assertThat(lines).hasSizeGreaterThan(60);
    }

    /** Commands that change no keys run against one shared server. */
    @Test
    void readOnlyCommandsMatchEtcdctl() throws Exception {
        int clientPort = FreePorts.free();
        try (EtcdProcess _ =
                EtcdProcess.start(newDirectory("both"), clientPort, FreePorts.free())) {
            runOurs(clientPort, line("put", "k", "v"));
            SoftAssertions softly = new SoftAssertions();
            for (Invocation line : ComparedCommandLines.readOnly()) {
                Output theirs = RealEtcdctl.etcdctl(directory, clientPort, line);
                compare(softly, line, theirs, runOurs(clientPort, line));
            }
            softly.assertAll();
        }
    }

    /** etcdctl accepts the snapshot that our client saves from a real etcd. */
    @Test
    void savesSnapshotThatEtcdctlCanRead() throws Exception {
        int clientPort = FreePorts.free();
        Path file = directory.resolve("backup.db");
        Path other = directory.resolve("other.db");
        try (EtcdProcess _ =
                EtcdProcess.start(newDirectory("saved"), clientPort, FreePorts.free())) {
            runOurs(clientPort, line("put", "k", "v"));
            Invocation save = line("snapshot", "save", file.toString());
            compare(RealEtcdctl.etcdctl(directory, clientPort, save), runOurs(clientPort, save));
            runOurs(clientPort, line("snapshot", "save", file.toString()));
            RealEtcdctl.etcdctl(directory, clientPort, line("snapshot", "save", other.toString()));
            Output one = RealEtcdctl.etcdctl(directory, clientPort, status(file));
            assertThat(one.status()).as("%s", one).isZero();
            assertThat(one).isEqualTo(RealEtcdctl.etcdctl(directory, clientPort, status(other)));
        }
    }

    private static Invocation status(Path file) {
        return line("snapshot", "status", file.toString(), "-w", "json");
    }

    private static void compare(Output theirs, Output ours) {
        assertThat(ours.out()).isEqualTo(theirs.out());
        assertThat(ours.status()).isEqualTo(theirs.status());
    }

    /** The live endpoints are still printed, and the command fails. */
    @Test
    void reportsDeadEndpointLikeEtcdctl() throws Exception {
        int clientPort = FreePorts.free();
        int dead = FreePorts.free();
        try (EtcdProcess _ = EtcdProcess.start(newDirectory("one"), clientPort, FreePorts.free())) {
            SoftAssertions softly = new SoftAssertions();
            for (String subcommand : List.of("status", "health")) {
                Invocation line =
                        line(
                                "--endpoints=127.0.0.1:" + dead,
                                "--command-timeout",
                                "3s",
                                "endpoint",
                                subcommand);
                Output theirs = RealEtcdctl.etcdctl(directory, clientPort, line);
                compare(softly, line, theirs, runOurs(clientPort, line));
            }
            softly.assertAll();
        }
    }

    private static void compare(
            SoftAssertions softly, Invocation line, Output theirs, Output ours) {
        softly.assertThat(EtcdctlDifference.normalize(line, ours, false))
                .as("%s%n etcdctl: %s%n jangada: %s", line, theirs, ours)
                .isEqualTo(EtcdctlDifference.normalize(line, theirs, true));
    }

    private Path newDirectory(String name) throws Exception {
        return Files.createDirectory(directory.resolve(name));
    }

    private static Output runOurs(int clientPort, Invocation line) {
        List<String> arguments = new ArrayList<>(List.of("--endpoints", "127.0.0.1:" + clientPort));
        arguments.addAll(line.arguments());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        ByteArrayInputStream in = new ByteArrayInputStream(line.input().getBytes(ISO_8859_1));
        int status = CommandRunner.run(arguments, LONG_TIMEOUT, new CommandConsole(in, out, err));
        return new Output(out.toString(ISO_8859_1), err.toString(ISO_8859_1), status);
    }

    @Test
    void everyDifferenceIsInTheManual() throws Exception {
        assertThat(EtcdctlDifference.ALL).hasSizeGreaterThan(5);
        String manual =
                Files.readString(Path.of("../..", "docs", "reference", "cli.md")).replace("`", "");
        assertThat(EtcdctlDifference.ALL)
                .allSatisfy(difference ->
                        assertThat(manual.replaceAll("\\s+", " ")).contains(difference.title()));
    }
}
