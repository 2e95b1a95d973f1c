package io.jangada.e2e.backup;

import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.EndToEndCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** The continuous backup to a directory. */
@Tag("long")
final class ContinuousBackupIT {
    @TempDir(factory = DiskTempDirFactory.class)
    private Path folder;

    @Test
    void restoresRandomRevisionsAfterKillsOfMembersAndTarget()
            throws IOException, InterruptedException {
        LinkedDirectory target = new LinkedDirectory(folder);
        Files.createDirectory(folder.resolve("files"));
        Files.createFile(folder.resolve("obstacle"));
        target.restart();
        EndToEndCluster cluster =
                EndToEndCluster.withShortTimeouts("--backup-to", target.location());
        try {
            cluster.startAll();
            new ContinuousBackupScenario(cluster, target).run();
        } catch (AssertionError | RuntimeException failed) {
            cluster.showLogs();
            throw failed;
        } finally {
            cluster.shutDown();
        }
    }

    /** A link that leads either to the directory or to a plain file. */
    private record LinkedDirectory(Path folder) implements ContinuousBackupScenario.Target {
        @Override
        public String location() {
            return folder.resolve("target").toString();
        }

        @Override
        public void kill() throws IOException {
            linkTo("obstacle");
        }

        @Override
        public void restart() throws IOException {
            linkTo("files");
        }

        private void linkTo(String name) throws IOException {
            Path link = Files.createSymbolicLink(folder.resolve("next"), Path.of(name));
            Files.move(link, folder.resolve("target"), StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
