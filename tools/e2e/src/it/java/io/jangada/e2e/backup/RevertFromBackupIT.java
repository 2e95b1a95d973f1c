package io.jangada.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** {@code revert --from} through the launcher, with each kind of backup. */
@Tag("long")
final class RevertFromBackupIT {
    @TempDir private Path folder;

    @Test
    void revertsCompactedKeysFromAContinuousBackupAndFromFiles() throws Exception {
        Path target = Files.createDirectory(folder.resolve("target"));
        Files.writeString(folder.resolve("keys"), "01".repeat(32));
        EndToEndCluster member = EndToEndCluster.single("--backup-to=" + target, keyFlag());
        try {
            member.startAll();
            Client client = member.client();
            awaitBackup(target, 1);
            client.put("p", "outside");
            client.put("p/a", "old");
            client.put("p/gone", "old");
            long old = client.put("p/b", "old").header().revision();
            client.compact(old, true);
            client.put("p/a", "good");
            client.delete("p/gone");
            long good = client.put("p0", "outside").header().revision();
            Path own = save(member, "jangada");
            Path etcd = save(member, "etcd");
            Instant time = Instant.now();
            Await.until(() -> Instant.now().isAfter(time.plusSeconds(3)));
            client.delete(Operation.Delete.of(Range.prefix("p")));
            long bad = client.put("p/c", "bad").header().revision();
            client.compact(bad, true);

            assertThat(revert(member, 0, etcd, "--to-revision=" + old))
                    .contains("does not name its cluster");
            assertThat(keys(client)).containsExactly("p/a=old", "p/b=old", "p/gone=old");

            assertThat(revert(member, 0, own))
                    .contains("to revision " + good + " of the backup")
                    .doesNotContain("warning");
            assertThat(keys(client)).containsExactly("p/a=good", "p/b=old");

            client.delete("p/a");
            awaitBackup(target, bad);
            assertThat(revert(member, 0, target, "--to-time=" + time))
                    .contains("to revision " + good + " of the backup")
                    .doesNotContain("warning");
            assertThat(keys(client)).containsExactly("p/a=good", "p/b=old");

            assertThat(revert(member, 1, own, "--to-revision=" + (old - 1)))
                    .contains("its history begins at revision " + old, "nothing was changed");
            assertThat(revert(member, 1, own, "--to-revision=" + bad))
                    .contains("ends at revision " + good);
            assertThat(revert(member, 1, own, "--to-time=" + time))
                    .contains("needs a continuous backup");
            assertThat(keys(client)).containsExactly("p/a=good", "p/b=old");
        } finally {
            member.shutDown();
        }
    }

    private String keyFlag() {
        return "--backup-key-file=" + folder.resolve("keys");
    }

    private void awaitBackup(Path target, long revision) {
        Await.sparingly(
                "revision " + revision + " in the backup",
                () ->
                        Pattern.compile("to revision (\\d+)")
                                .matcher(
                                        JangadaCommand.runTool(
                                                        folder,
                                                        "backup",
                                                        "list",
                                                        keyFlag(),
                                                        "--from=" + target)
                                                .out())
                                .results()
                                .anyMatch(end -> Long.parseLong(end.group(1)) >= revision));
    }

    private static List<String> keys(Client client) {
        return client.get(Operation.Get.of(Range.prefix("p"))).kvs().stream()
                .map(pair -> pair.key().toStringUtf8() + "=" + pair.text())
                .toList();
    }

    private static String endpoints(EndToEndCluster member) {
        return "--endpoints=" + member.endpoint(0);
    }

    private Path save(EndToEndCluster member, String format) {
        Path file = folder.resolve(format + " backup.db");
        ExitResult saved =
                JangadaCommand.runClient(
                        endpoints(member),
                        "--dial-timeout=1m",
                        "snapshot",
                        "save",
                        "--backup-format=" + format,
                        file.toString());
        assertThat(saved.status()).as(saved.out()).isZero();
        return file;
    }

    private String revert(EndToEndCluster member, int status, Path backup, String... flags) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                JangadaCommand.launcher().toString(),
                                endpoints(member),
                                "--dial-timeout=1m",
                                "--command-timeout=1m",
                                "revert",
                                "--prefix=p/",
                                "--yes",
                                keyFlag(),
                                "--from=" + backup));
        command.addAll(List.of(flags));
        ExitResult result = TestProcess.run(folder, command);
        assertThat(result.status()).as(result.out()).isEqualTo(status);
        return result.out();
    }
}
