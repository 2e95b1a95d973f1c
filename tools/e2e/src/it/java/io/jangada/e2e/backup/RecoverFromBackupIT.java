package io.jangada.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** {@code recover} with the continuous backup that a rolled-back directory points to. */
@Tag("long")
final class RecoverFromBackupIT {
    @TempDir private Path folder;
    private EndToEndCluster member;

    @BeforeEach
    void start() throws IOException {
        member = EndToEndCluster.single("--backup-to=" + folder.resolve("target"));
        member.startAll();
    }

    @AfterEach
    void stop() throws IOException {
        member.shutDown();
    }

    @Test
    void restoresTheLastGoodMomentOfADamagedBackup() throws IOException {
        String data = member.data(0).toString();
        save("old");
        member.kill(0);
        run("cp", "-a", data, folder.resolve("earlier").toString());
        restart();
        save("good");
        List<Path> intact = changeFiles();
        save("damaged");
        member.kill(0);
        for (Path file : changeFiles()) {
            if (!intact.contains(file)) {
                Files.write(file, new byte[(int) Files.size(file)]);
            }
        }
        run("rm", "-r", data);
        run("cp", "-a", folder.resolve("earlier").toString(), data);

        assertThat(run(JangadaCommand.launcher().toString(), "recover", data, "--yes"))
                .contains("Advice: restore", "the damaged or missing files");

        restart();
        assertThat(member.client().get(Operation.Get.of(Range.key("k"))).kvs().getFirst().text())
                .isEqualTo("good");
    }

    private void save(String value) {
        member.client().put("k", value);
        String endpoints = "--endpoints=" + member.endpoint(0);
        assertThat(JangadaCommand.runClient(endpoints, "backup", "now").status()).isZero();
    }

    private void restart() {
        member.start(0);
        member.awaitServing(0);
    }

    private List<Path> changeFiles() throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve("target"))) {
            return files.filter(file -> file.toString().contains("/changes/"))
                    .filter(Files::isRegularFile)
                    .toList();
        }
    }

    private String run(String... command) {
        ExitResult result = TestProcess.run(folder, List.of(command));
        assertThat(result.status()).as(result.out()).isZero();
        return result.out();
    }
}
