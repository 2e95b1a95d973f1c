package io.jangada.cli.tool;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.jangada.backup.etcdfile.EtcdSnapshotFile;
import io.jangada.cli.TestCommands;
import io.jangada.client.Client;
import io.jangada.server.support.CommandResult;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A member and the tools on an encrypted continuous backup, with and without its key. */
@Tag("long")
final class EncryptedBackupTest {
    private static final String SECRET = "a secret value";

    @TempDir private static Path shared;
    @TempDir private Path folder;

    @BeforeAll
    static void backUp() throws Exception {
        Files.writeString(shared.resolve("right"), "01".repeat(32));
        Files.writeString(shared.resolve("wrong"), "02".repeat(32));
        try (TestMember member = TestMember.start(shared.resolve("data"));
                Client client = member.client().build()) {
            member.awaitLatestClusterVersion();
            client.put("key", SECRET);
        }
        try (TestMember member = start(keyFlag("right"))) {
            awaitPositive(member, "jangada_backup_last_full_timestamp_seconds");
        }
    }

    private static String keyFlag(String name) {
        return "--backup-key-file=" + (name.isEmpty() ? "" : shared.resolve(name));
    }

    private static TestMember start(String keyFlag) throws Exception {
        String target = "--backup-to=" + shared.resolve("target");
        return keyFlag.endsWith("=")
                ? TestMember.start(shared.resolve("data"), target)
                : TestMember.start(shared.resolve("data"), target, keyFlag);
    }

    private static void awaitPositive(TestMember member, String metric) {
        Await.sparingly(
                metric,
                () -> {
                    try {
                        return member.body("/metrics")
                                .lines()
                                .anyMatch(line -> line.matches(metric + " [1-9].*"));
                    } catch (Exception failed) {
                        throw new AssertionError(failed);
                    }
                });
    }

    private static List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(shared.resolve("target"))) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private CommandResult run(String line, String key) throws IOException {
        Path full =
                files().stream()
                        .filter(file -> file.toString().endsWith(".db"))
                        .findAny()
                        .orElseThrow();
        Map<String, Object> values =
                Map.of(
                        "TARGET",
                        shared.resolve("target"),
                        "FULL",
                        full,
                        "OUT",
                        folder.resolve("out"),
                        "KEY",
                        keyFlag(key));
        return TestCommands.run(
                Stream.of((line + " KEY").split(" "))
                        .map(word -> values.getOrDefault(word, word).toString())
                        .toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "backup list --from TARGET",
                "backup verify --from TARGET",
                "backup export --from TARGET OUT",
                "snapshot restore --from TARGET --data-dir OUT",
                "snapshot restore FULL --data-dir OUT",
                "snapshot status FULL"
            })
    void toolNeedsTheKey(String line) throws IOException {
        for (String key : List.of("", "wrong")) {
            CommandResult refused = run(line, key);
            assertThat(refused.err())
                    .contains("is encrypted", "--backup-key-file")
                    .doesNotContain("damaged");
            assertThat(refused.exit()).isEqualTo(1);
            assertThat(folder).isEmptyDirectory();
        }
        CommandResult result = run(line, "right");
        assertThat(result.exit()).as(result.err()).isZero();
    }

    @Test
    void exportsAFileForEtcd() throws IOException {
        assertThat(run("backup export --from TARGET OUT --backup-format bolt", "right").err())
                .contains("must be etcd or jangada");
        CommandResult result = run("backup export --from TARGET OUT --backup-format etcd", "right");
        assertThat(result.exit()).as(result.err()).isZero();
        try (EtcdSnapshotFile file =
                EtcdSnapshotFile.read(
                        folder.resolve("out"),
                        EtcdSnapshotFile.HashCheck.REQUIRED,
                        folder,
                        _ -> {})) {
            assertThat(file.keys()).isOne();
            assertThat(file.revision()).isEqualTo(2);
        }
    }

    @Test
    void onlyAnExportShowsTheValues() throws IOException {
        run("backup export --from TARGET OUT", "right");
        assertThat(folder.resolve("out")).content(ISO_8859_1).contains(SECRET);
        for (Path file : files()) {
            assertThat(file).content(ISO_8859_1).doesNotContain(SECRET);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "wrong"})
    void memberWithoutTheKeyServesButLeavesTheTargetAlone(String key) throws Exception {
        List<Path> before = files();
        try (TestMember member = start(keyFlag(key));
                Client client = member.client().build()) {
            client.put("later", SECRET);
            awaitPositive(member, "jangada_backup_failing");
        }
        assertThat(files()).isEqualTo(before);
    }
}
