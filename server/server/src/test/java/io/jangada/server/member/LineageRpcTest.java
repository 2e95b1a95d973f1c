package io.jangada.server.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.jangada.backup.archive.spool.SpoolDirectory;
import io.jangada.server.config.LogSettings;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

@Tag("long")
final class LineageRpcTest {
    @Test
    void memberThatCannotReachTheTargetLearnsTheTimelineFromAPeer(@TempDir Path folder)
            throws Exception {
        List<Integer> ports = List.of(FreePorts.free(), FreePorts.free(), FreePorts.free());
        Path target = Files.createDirectory(folder.resolve("target"));
        Path elsewhere = Files.createDirectory(folder.resolve("elsewhere"));
        try (TestMember first = TestMember.launch(folder, ports, 0, "--backup-to=" + target);
                TestMember second = TestMember.launch(folder, ports, 1, "--backup-to=" + target)) {
            first.awaitReady();
            second.awaitReady();
            Await.sparingly(
                    "the leader chooses a timeline",
                    () -> (mark(folder, 0) + mark(folder, 1)).contains("Z-"));

            // Without awaitReady, this member never starts a timeline itself.
            try (TestMember _ = TestMember.launch(folder, ports, 2, "--backup-to=" + elsewhere)) {
                Await.sparingly("the third member learns it", () -> mark(folder, 2).contains("Z-"));

                assertThat(mark(folder, 2)).isIn(mark(folder, 0), mark(folder, 1));
            }
        }
    }

    @Test
    @SuppressWarnings("SystemOut")
    void memberWithoutATargetWarnsBesideOneThatHasIt(@TempDir Path folder) throws Exception {
        Path log = folder.resolve("log");
        Logging.apply(
                new LogSettings("info", false, List.of(log.toString())), System.out, System.err);
        List<Integer> ports = FreePorts.free(2);
        Path target = Files.createDirectory(folder.resolve("target"));
        try (TestMember _ = TestMember.launch(folder, ports, 0, "--backup-to=" + target);
                TestMember _ = TestMember.launch(folder, ports, 1)) {
            Await.sparingly(
                    "the warning",
                    () -> {
                        Logging.flush();
                        return contentOf(log.toFile())
                                .contains("give this member the same --backup-to");
                    });
        } finally {
            Logging.reset();
        }
    }

    private static String mark(Path folder, int member) {
        Path file = SpoolDirectory.in(folder.resolve("m" + member)).path().resolve("lineage");
        try {
            return Files.exists(file) ? Files.readAllLines(file).getFirst() : "";
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
