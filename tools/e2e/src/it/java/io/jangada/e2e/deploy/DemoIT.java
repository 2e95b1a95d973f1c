package io.jangada.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Runs {@code ./jangada demo} as a new user would, but on free ports and in a temporary directory.
 */
@Tag("long")
final class DemoIT {
    private static final Pattern MEMBER =
            Pattern.compile("(?m)^  n[123]  http://(\\S+)  process ([0-9]+)(  leader)?$");
    private static final int NOT_STARTED = 1;

    @TempDir(factory = DiskTempDirFactory.class)
    private Path folder;

    private final int port = FreePorts.range(6);
    private final List<RunningDemo> demos = new ArrayList<>();

    /** One member in the list that the demo prints when it is ready. */
    private record ListedMember(String endpoint, ProcessHandle process, boolean leads) {}

    private record RunningDemo(TestProcess program, List<ListedMember> members) {}

    @AfterEach
    void killRemainingProcesses() {
        for (RunningDemo demo : demos) {
            demo.program().closeWithChildren();
            demo.members().forEach(member -> member.process().destroyForcibly());
        }
    }

    @Test
    void survivesLeaderKillAndKeepsDataForNextRun() throws IOException {
        RunningDemo first = start();
        try (Client client = client(first.members())) {
            client.withTimeout(Await.TIMEOUT).put("a", "b");
        }
        ListedMember leader =
                first.members().stream().filter(ListedMember::leads).findFirst().orElseThrow();
        assertThat(Files.readString(Path.of("/proc/" + leader.process().pid(), "maps")))
                .as("the launcher of a clone unpacks the engine's library once")
                .contains("/server/target/native/rocksdbjni-");
        assertThat(leader.process().destroyForcibly()).isTrue();
        long killed = System.nanoTime();
        List<ListedMember> survivors =
                first.members().stream().filter(member -> !member.leads()).toList();
        for (ListedMember survivor : survivors) {
            try (Client client = client(List.of(survivor))) {
                Await.until("b from " + survivor, () -> tryRead(client).equals("b"));
            }
        }
        System.out.println(
                "both survivors answered after "
                        + (System.nanoTime() - killed) / 1_000_000
                        + " ms");
        first.program().awaitLine("exited with status 137; the other members keep running");
        first.program().signal("INT");
        assertThat(first.program().awaitExit()).isZero();
        assertAllGone(first);

        RunningDemo second = start();
        try (Client client = client(second.members())) {
            assertThat(tryRead(client.withTimeout(Await.TIMEOUT))).isEqualTo("b");
        }
        second.program().signal("TERM");
        assertThat(second.program().awaitExit()).isZero();
        assertAllGone(second);
    }

    /** The same as for INT and TERM in the test above. */
    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"HUP, 0", "KILL, 137"})
    void membersExitWithDemo(String signal, int status) {
        RunningDemo demo = start();
        demo.program().signal(signal);
        assertThat(demo.program().awaitExit()).isEqualTo(status);
        assertAllGone(demo);
    }

    @Test
    void reportsPortInUseInOneLine() throws IOException {
        try (ServerSocket taken = new ServerSocket(port + 3, 1, InetAddress.getLoopbackAddress())) {
            assertThat(run())
                    .isEqualTo(
                            new ExitResult(
                                    "jangada: port "
                                            + taken.getLocalPort()
                                            + " is already in use; choose other ports with"
                                            + " --port\n",
                                    NOT_STARTED));
        }
    }

    /** Puts a file in the directory's place, because permissions would not stop root. */
    @Test
    void reportsUnwritableDirectoryInOneLine() throws IOException {
        Files.writeString(directory(), "");
        ExitResult run = run();
        assertThat(run.status()).isEqualTo(NOT_STARTED);
        assertThat(run.out())
                .startsWith("jangada: directory " + directory() + " cannot be written: ")
                .hasLineCount(1);
    }

    private Path directory() {
        return folder.resolve("demo");
    }

    private List<String> command() {
        return List.of(
                "env",
                "--default-signal=HUP", // under nohup, the demo would inherit HUP as ignored
                JangadaCommand.cloneLauncher().toString(),
                "demo",
                "--port",
                Integer.toString(port),
                "--dir",
                directory().toString());
    }

    private ExitResult run() {
        return TestProcess.run(folder, command());
    }

    private RunningDemo start() {
        Path log = folder.resolve("demo" + demos.size() + ".log");
        TestProcess program = TestProcess.start(log, command());
        program.awaitLine("press Ctrl-C to stop");
        assertThat(program.log()).contains("ready\n").containsPattern("http://\\S+/console\n");
        List<ListedMember> members = new ArrayList<>();
        Matcher member = MEMBER.matcher(program.log());
        while (member.find()) {
            ProcessHandle process = ProcessHandle.of(Long.parseLong(member.group(2))).orElseThrow();
            members.add(new ListedMember(member.group(1), process, member.group(3) != null));
        }
        RunningDemo demo = new RunningDemo(program, members);
        demos.add(demo);
        assertThat(members).hasSize(3);
        assertThat(members.stream().filter(ListedMember::leads)).hasSize(1);
        return demo;
    }

    private static Client client(List<ListedMember> members) {
        return Client.builder()
                .endpoints(members.stream().map(ListedMember::endpoint).toList())
                .timeout(Duration.ofSeconds(1))
                .build();
    }

    private static String tryRead(Client client) {
        try {
            return client.get("a").map(KeyValue::text).orElse("nothing");
        } catch (CallException notYet) {
            return "no answer";
        }
    }

    private void assertAllGone(RunningDemo demo) {
        Await.until(
                "the members exit",
                () -> demo.members().stream().noneMatch(member -> member.process().isAlive()));
        assertThat(IntStream.range(port, port + 6).filter(taken -> !FreePorts.isFree(taken)))
                .as("open ports")
                .isEmpty();
    }
}
