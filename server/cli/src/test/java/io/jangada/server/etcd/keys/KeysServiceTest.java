package io.jangada.server.etcd.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.jangada.api.jangadapb.KeyListRequest;
import io.jangada.api.jangadapb.KeysGrpc;
import io.jangada.cli.CommandRunner;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.Client;
import io.jangada.client.KeyLevel;
import io.jangada.client.KeyUsage;
import io.jangada.server.support.RealEtcd;
import io.jangada.server.support.TestMember;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

@Tag("long")
final class KeysServiceTest {
    @TempDir private Path directory;

    private static String run(String endpoint, String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int status =
                CommandRunner.run(
                        List.of(
                                (line + " --command-timeout=1m --endpoints=" + endpoint)
                                        .split(" ", -1)),
                        Map.of(),
                        new CommandConsole(InputStream.nullInputStream(), out, out));
        String text = out.toString(ISO_8859_1);
        assertThat(status).as(text).isEqualTo(text.contains("Error:") ? 1 : 0);
        return text.replaceAll("(?m)^ +", "").replaceAll(" +", " ");
    }

    private static String run(TestMember member, String line) {
        return run("127.0.0.1:" + member.address().getPort(), line);
    }

    @Test
    void printsLevelsInEveryFormat() throws Exception {
        try (TestMember member = TestMember.start(directory);
                Client client = member.client().build()) {
            List.of("a/1", "a/2", "a/2", "b", "\033[2J\n").forEach(key -> client.put(key, "v"));
            assertThat(run(member, "ls")).isEqualTo("1 \"\\x1b[2J\\n\"\n2 a/\n1 b\n");
            assertThat(run(member, "ls a --delimiter= --limit=1")).isEqualTo("1 a/1\n");
            assertThat(run(member, "ls --rev=2 --hex --consistency=s")).isEqualTo("1 \\x61\\x2f\n");
            assertThat(run(member, "du --limit=1"))
                    .isEqualTo(
                            """
                            KEYS LIVE HISTORY NAME
                            2 520 B 260 B a/
                            4 1.0 kB 260 B in total, with 2 not shown
                            """);
            for (String command : List.of("ls", "du")) {
                assertThat(run(member, command + " -w json"))
                        .contains("{\"name\":\"YS8=\",\"folder\":true,\"keys\":2");
                assertThat(run(member, command + " -w table"))
                        .contains("| 2 |", "| a/ |")
                        .doesNotContain("\033");
                assertThat(run(member, command + " -w fields"))
                        .contains("\"Keys\" : 2")
                        .doesNotContain("\033");
                assertThat(run(member, command + " -w protobuf")).contains("a/\020\001\030\002");
                assertThat(run(member, command + " --rev=99")).contains("future revision");
                assertThat(run(member, command + " --delimiter=ab")).contains("at most one byte");
            }
            var stub = KeysGrpc.newBlockingStub(member.channel());
            TestMember.assertRejected(
                    () ->
                            stub.list(
                                    KeyListRequest.newBuilder()
                                            .setDelimiter(ByteString.copyFromUtf8("ab"))
                                            .build()),
                    Status.Code.INVALID_ARGUMENT,
                    "jangada: delimiter must have at most one byte, had 2");
            assertThat(member.http("POST", "/v3/keys/usage").body())
                    .contains("\"live_bytes\":\"258\"");
        }
    }

    @Test
    void keepsOneRevisionAcrossPagesInANamespace() throws Exception {
        try (TestMember member = TestMember.start(directory);
                Client root = member.client().build()) {
            root.put("ns/", "outside");
            Client client = root.namespace("ns/");
            for (int i = 0; i < 100; i++) {
                client.put("a/" + "x".repeat(60_000), "");
            }
            client.put("b/1", "");
            KeyLevel second = client.list(KeyLevel.of("").limit(1)).next().orElseThrow();
            List<Long> progress = new ArrayList<>();
            KeyUsage usage =
                    client.usage(
                            KeyLevel.of(""),
                            bytes -> {
                                progress.add(bytes);
                                client.put("b/2", "");
                            });
            assertThat(progress).hasSize(2).isSorted();
            assertThat(usage.entries())
                    .hasToString(
                            "[a/ keys=1 live=60261 history=5965839, b/ keys=1 live=262 history=0]");
            assertThat(client.list(second).entries()).hasToString("[b/ keys=1]");
            assertThatThrownBy(() ->
                            client.usage(KeyLevel.of(""), _ -> Thread.currentThread().interrupt()))
                    .isInstanceOf(InterruptedException.class);
            root.compact(usage.revision() + 1, false);
            assertThatThrownBy(() -> client.list(second))
                    .hasMessageContaining("has been compacted");
        }
    }

    @Test
    void revealsOnlyReadableKeys() throws Exception {
        try (TestMember member = TestMember.start(directory, "--bcrypt-cost=4");
                Client client = member.client().build()) {
            List.of("a/1", "a/2", "a/3", "a/4", "a/5", "b/1").forEach(key -> client.put(key, "v"));
            for (String line :
                    List.of(
                            "user add u:p",
                            "role add r",
                            "role add s",
                            "user grant-role u r",
                            "user grant-role u s",
                            "role grant-permission r read a/1 a/3",
                            "role grant-permission s read a/2",
                            "role grant-permission s read a/4",
                            "role grant-permission s write b/ --prefix")) {
                assertThat(run(member, line)).doesNotContain("Error");
            }
            member.enableAuth();
            assertThat(run(member, "ls --user=root:secret")).isEqualTo("5 a/\n1 b/\n");
            assertThat(run(member, "ls --user=u:p")).isEqualTo("3 a/\n");
            assertThat(run(member, "ls a/ --user=u:p")).isEqualTo("1 a/1\n1 a/2\n1 a/4\n");
            assertThat(run(member, "ls a/ --user=u:p --limit=3 -w fields"))
                    .contains("\"More\" : false");
            assertThat(run(member, "du --user=u:p"))
                    .endsWith("NAME\n3 780 B 0 B a/\n3 780 B 0 B in total\n");
            for (String command : List.of("ls", "du")) {
                assertThat(run(member, command)).contains("user name is empty");
                assertThat(run(member, command + " b/ --user=u:p"))
                        .contains("permission denied")
                        .isEqualTo(run(member, command + " absent/ --user=u:p"));
            }
        }
    }

    @Test
    void learnerServesOnlySerializableCalls() throws Exception {
        List<Integer> ports = List.of(FreePorts.free(), FreePorts.free());
        try (TestMember voter = TestMember.launch(directory, ports.subList(0, 1), 0);
                Client client = voter.client().build()) {
            voter.awaitReady();
            voter.awaitLatestClusterVersion();
            client.put("a/1", "v");
            client.addMember(List.of("http://127.0.0.1:" + ports.getLast()), true);
            try (TestMember learner =
                    TestMember.launch(directory, ports, 1, "--initial-cluster-state=existing")) {
                learner.awaitReady();
                for (String command : List.of("ls", "du")) {
                    assertThat(run(learner, command + " --consistency=s")).contains(" a/\n");
                    assertThat(run(learner, command)).contains("not supported for learner");
                }
            }
        }
    }

    @Test
    void saysThatEtcdLacksTheCommands() throws Exception {
        try (RealEtcd etcd = RealEtcd.start(directory)) {
            assertThat(run(etcd.endpoint(), "ls")).startsWith("Error: the server lacks ls");
            assertThat(run(etcd.endpoint(), "du")).startsWith("Error: the server lacks du");
        }
    }
}
