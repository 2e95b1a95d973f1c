package io.jangada.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;

import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A server process writes nothing outside the outputs and the format that it was given. */
@Tag("long")
final class LogOutputIT {
    @TempDir private Path folder;
    private final List<Integer> ports = FreePorts.free(2);
    private final String client = "http://127.0.0.1:" + ports.getFirst();
    private final String peer = "http://127.0.0.1:" + ports.getLast();

    @Test
    void unresolvedPeerAndFatalErrorGoToJsonFile() throws IOException {
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
        List<String> command =
                command("--initial-cluster=a=" + peer + ",b=http://etcd-1.invalid:2380");
        command.add(1, "-Djdk.net.hosts.file=" + hosts);
        try (TestProcess member = TestProcess.start(folder.resolve("console"), command)) {
            Await.until("the peer is reported", () -> log().contains("resolve host etcd-1"));
            Await.until("the missing leader is logged", () -> log().contains("has had no leader"));
            Files.move(folder.resolve("data"), folder.resolve("moved"));
            assertThat(member.awaitExit()).isEqualTo(JangadaCommand.HALTED);
            assertThat(member.log()).isEmpty();
        }
        assertThat(messages().getLast()).startsWith("fatal: ").endsWith("restart the member");
    }

    @Test
    void flagErrorGoesToJsonFile() {
        assertThat(TestProcess.run(folder, command("--nmae=x")))
                .isEqualTo(new ExitResult("", JangadaCommand.NOT_STARTED));
        assertThat(messages()).containsExactly("unknown flag --nmae; did you mean --name?");
    }

    @Test
    void portInUseErrorGoesToJsonFile() throws IOException {
        try (var _ = new ServerSocket(ports.getFirst(), 1, InetAddress.getLoopbackAddress())) {
            assertThat(TestProcess.run(folder, command("--initial-cluster=a=" + peer)))
                    .isEqualTo(new ExitResult("", JangadaCommand.NOT_STARTED));
        }
        assertThat(messages().getLast())
                .startsWith("cannot listen on " + client + ": ")
                .contains("Address already in use");
    }

    private List<String> command(String flag) {
        List<String> command = new ArrayList<>(JangadaCommand.server());
        command.addAll(
                List.of(
                        flag,
                        "--name=a",
                        "--data-dir=" + folder.resolve("data"),
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--log-format=json",
                        "--log-outputs=" + folder.resolve("member.log")));
        return command;
    }

    private String log() {
        Path file = folder.resolve("member.log");
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Fails unless every line is a JSON object without the name of an exception class. */
    private List<String> messages() {
        assertThat(log()).doesNotContain("Exception");
        return log().lines()
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .map(line -> line.get("msg").getAsString())
                .toList();
    }
}
