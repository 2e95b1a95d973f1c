package io.jangada.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.jangada.cli.BackgroundCommand;
import io.jangada.cli.RealEtcdctl.Output;
import io.jangada.client.Client;
import io.jangada.testing.EtcdProcess;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Compares {@code watch -i} with etcdctl's, line by line. */
final class InteractiveWatchCommandTest {
    @TempDir private Path directory;
    private final int port = FreePorts.free();
    private EtcdProcess etcd;
    private Client client;

    InteractiveWatchCommandTest() throws Exception {}

    @BeforeAll
    static void requireEtcd() {
        Tools.require("etcd");
        Tools.require("etcdctl");
    }

    @BeforeEach
    void startEtcdWithHistory() throws Exception {
        etcd = EtcdProcess.start(directory, port, FreePorts.free());
        client = Client.connect("127.0.0.1:" + port);
        client.put("k", "v1");
        client.put("k", "v2");
        client.put("k2", "w");
        client.delete("k2");
    }

    @AfterEach
    void stop() {
        client.close();
        etcd.close();
    }

    /** Each line makes both programs print something immediately. */
    private static final List<String> LINES =
            List.of(
                    "watch k --rev 2",
                    "progress",
                    "",
                    "fly",
                    "cancel 1",
                    "watch",
                    "watch -- echo",
                    "watch a b --prefix",
                    "watch --prefix k --rev=3 --prev-kv",
                    "watch \"k2\" k3 --rev 4",
                    "watch k --rev 3 -- sh -c \"exit 0\"");

    @ParameterizedTest
    @ValueSource(strings = {"simple", "json", "fields"})
    void outputMatchesEtcdctl(String format) throws Exception {
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        Process etcdctl =
                new ProcessBuilder(
                                "etcdctl",
                                "--endpoints",
                                "127.0.0.1:" + port,
                                "watch",
                                "-i",
                                "-w",
                                format)
                        .redirectOutput(out.toFile())
                        .redirectError(err.toFile())
                        .start();
        PipedOutputStream input = new PipedOutputStream();
        try (BackgroundCommand ours =
                        BackgroundCommand.start(
                                new PipedInputStream(input), port, "watch", "-i", "-w", format);
                OutputStream theirs = etcdctl.getOutputStream()) {
            String before = "";
            for (String line : LINES) {
                type(input, line);
                type(theirs, line);
                String known = before;
                ours.awaitCondition(() -> {
                    String printed = ours.out() + ours.err();
                    return !printed.equals(known) && printed.equals(read(out) + read(err));
                });
                before = ours.out() + ours.err();
            }
            input.close();
            Output ended = ours.awaitExit();
            assertThat(ended.err()).endsWith("Error: Error reading watch request line: EOF\n");
            assertThat(ended.status()).isEqualTo(1);
        } finally {
            etcdctl.destroy();
            etcdctl.onExit().join();
        }
    }

    @Test
    void reportsMissingProgramWithoutStackTrace() throws Exception {
        PipedOutputStream input = new PipedOutputStream();
        try (BackgroundCommand ours =
                BackgroundCommand.start(new PipedInputStream(input), port, "watch", "-i")) {
            type(input, "watch k --rev 3 -- no-such-program");
            ours.awaitCondition(
                    () -> ours.err().contains("Error: ") && ours.err().contains("no-such-program"));
            input.close();
            assertThat(ours.awaitExit().err()).doesNotContain("\tat ");
        }
    }

    private static void type(OutputStream input, String line) throws IOException {
        input.write((line + "\n").getBytes(ISO_8859_1));
        input.flush();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, ISO_8859_1);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Unlike in etcdctl, an invalid line ends neither the session nor the other watches. */
    @Test
    void continuesAfterInvalidLinesAndCancelledWatches() throws Exception {
        client.compact(client.put("k", "v3").header().revision(), true);
        PipedOutputStream input = new PipedOutputStream();
        try (BackgroundCommand session =
                BackgroundCommand.start(new PipedInputStream(input), port, "watch", "-i")) {
            type(input, "watch k");
            type(input, "watch k --bogus");
            type(input, "watch a b c");
            type(input, "watch k --rev 2");
            String compacted = "etcdserver: mvcc: required revision has been compacted";
            session.awaitCondition(() -> session.err().contains(compacted));
            client.put("k", "v4");
            session.awaitCondition(() -> session.out().equals("PUT\nk\nv4\n"));
            assertThat(session.err())
                    .isEqualTo(
                            "Invalid command watch k --bogus (unknown flag: --bogus)\n"
                                    + "Invalid command watch a b c (bad number of arguments)\n"
                                    + "watch was canceled ("
                                    + compacted
                                    + ")\n");
            input.close();
            assertThat(session.awaitExit().status()).isEqualTo(1);
        }
    }
}
