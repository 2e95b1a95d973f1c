package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.jangada.node.storage.Finding;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

@Tag("long")
final class VerifyTest {
    @TempDir private Path folder;

    /** The modification time of everything in {@code directory}. */
    static Map<Path, FileTime> fileTimes(Path directory) throws IOException {
        Map<Path, FileTime> times = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                times.put(file, Files.getLastModifiedTime(file));
            }
        }
        return times;
    }

    private static void flipBit(Path file, int offset) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[offset] ^= 1;
        Files.write(file, bytes);
    }

    @Test
    void reportsContentsAndDamageWithoutChangingAnything() throws IOException {
        Path backup = folder.resolve("backup");
        RestoreRefusalTest.writeBackup(backup, "test", RestoreRefusalTest.sum(5));
        TestCluster cluster = new TestCluster(folder);
        cluster.founder(1, 3).restore(backup);
        Path directory = cluster.directory(1);
        Map<Path, FileTime> before = fileTimes(directory);

        Counter counter = new Counter();
        DirectoryReport sound = OfflineTools.verify(directory, counter);
        assertThat(sound.findings()).isEmpty();
        assertThat(sound.memberId()).isEqualTo(1);
        assertThat(sound.lastIndex()).isGreaterThan(9).isEqualTo(sound.snapshotIndex());
        assertThat(sound.toString())
                .contains("index " + sound.lastIndex(), "and it loads", "voters [1, 2, 3]")
                .endsWith("sound");
        assertThat(counter.sum()).isEqualTo(5);
        assertThat(fileTimes(directory)).isEqualTo(before);

        flipBit(directory.resolve("member/vote"), 100);
        DirectoryReport mendable = OfflineTools.verify(directory);
        assertThat(mendable.findings()).map(Finding::effect).containsExactly(Finding.Effect.MENDED);
        assertThat(mendable.isSound()).isFalse();
        assertThat(mendable.canStart()).isTrue();

        flipBit(directory.resolve("cluster"), 20);

        Counter older =
                new Counter() {
                    @Override
                    public void readSnapshot(InputStream in) throws IOException {
                        // The advice must not follow a text that resembles another finding.
                        throw new IOException(
                                "an import was not finished; delete the directory and restore"
                                        + " again");
                    }
                };
        DirectoryReport damaged = OfflineTools.verify(directory, older);
        assertThat(damaged.canStart()).isFalse();
        assertThat(damaged.toString())
                .contains("cluster is corrupt", "remove the member")
                .contains("cannot be loaded", "a version of the application that reads")
                .endsWith("damaged");
    }

    @Test
    void corruptBootsFileCostsTheOnlyMemberNoData() throws IOException {
        try (TestCluster cluster = new TestCluster(folder)) {
            cluster.startFounders(1);
            cluster.add(1, 5);
            cluster.stop(1);
            Path boots = cluster.directory(1).resolve("member/boots");
            Files.write(boots, new byte[(int) Files.size(boots)]);

            DirectoryReport report = OfflineTools.verify(cluster.directory(1));
            assertThat(report.canStart()).isFalse();
            assertThat(report.toString())
                    .contains("what to do: delete " + boots)
                    .doesNotContain("restore a backup", "jangada member");
            assertThatIOException()
                    .isThrownBy(() -> cluster.founder(1, 1).start())
                    .withMessageStartingWith("directory " + cluster.directory(1) + ": member/boots")
                    .withMessageContaining("jangada raft readmit");

            Files.delete(boots);
            cluster.startFounders(1);
            assertThat(cluster.add(1, 1)).isEqualTo(6);
        }
    }

    @Test
    void memberDoesNotStartWhileThisProcessVerifiesItsDirectory() throws IOException {
        Path backup = folder.resolve("backup");
        RestoreRefusalTest.writeBackup(backup, "test", RestoreRefusalTest.sum(5));
        TestCluster cluster = new TestCluster(folder);
        cluster.founder(1, 1).restore(backup);
        Counter starting =
                new Counter() {
                    @Override
                    public void readSnapshot(InputStream in) throws IOException {
                        super.readSnapshot(in);
                        assertThatIOException()
                                .isThrownBy(() -> cluster.founder(1, 1).start())
                                .withMessageContaining("is in use by this process");
                    }
                };
        assertThat(OfflineTools.verify(cluster.directory(1), starting).findings()).isEmpty();
        assertThat(starting.sum()).isEqualTo(5);
    }

    @Test
    void refusesPathsThatHoldNoMember() throws IOException {
        Path missing = folder.resolve("missing");
        assertThatIOException()
                .isThrownBy(() -> OfflineTools.verify(missing))
                .withMessageContaining("is not the data directory of a RaftNode");
        assertThatIOException().isThrownBy(() -> OfflineTools.forceNewCluster(missing, "1", 1));
        assertThat(missing).doesNotExist();
        Path file = Files.createFile(folder.resolve("file"));
        assertThatIOException()
                .isThrownBy(() -> OfflineTools.verify(file))
                .withMessageContaining("verifyBackup");
    }
}
