package io.jangada.e2e.backup;

import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.MemberEnvironment;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.backup.SeaweedFs;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The continuous backup to a real S3 server. */
@Tag("slow")
final class S3BackupIT {
    @TempDir(factory = DiskTempDirFactory.class)
    private Path folder;

    @Test
    void restoresRandomRevisionsAfterKillsOfMembersAndServer()
            throws IOException, InterruptedException {
        try (SeaweedFs server = new SeaweedFs(folder)) {
            Bucket bucket = new Bucket(server);
            EndToEndCluster cluster =
                    EndToEndCluster.in(new Members(server), "--backup-to", bucket.location());
            try {
                cluster.startAll();
                new ContinuousBackupScenario(cluster, bucket).run();
            } catch (AssertionError | RuntimeException failed) {
                cluster.showLogs();
                throw failed;
            } finally {
                cluster.shutDown();
            }
        }
    }

    private record Bucket(SeaweedFs server) implements ContinuousBackupScenario.Target {
        @Override
        public String location() {
            return "s3://" + SeaweedFs.BUCKET + "/production";
        }

        @Override
        public void kill() {
            server.kill();
        }

        @Override
        public void restart() throws IOException {
            server.restart();
        }

        @Override
        public TestProcess.ExitResult runTool(Path folder, String... arguments) {
            List<String> command = new ArrayList<>(server.commandPrefix());
            command.addAll(JangadaCommand.tool(List.of(), arguments));
            return TestProcess.run(folder, command);
        }
    }

    /** Members on loopback that have the server's settings as variables. */
    private record Members(SeaweedFs server, MemberEnvironment loopback)
            implements MemberEnvironment {
        Members(SeaweedFs server) {
            this(server, new MemberEnvironment.Loopback());
        }

        @Override
        public void open(Path directory) {
            loopback.open(directory);
        }

        @Override
        public Path data(int member) {
            return loopback.data(member);
        }

        @Override
        public List<String> commandPrefix(int member) {
            return server.commandPrefix();
        }

        @Override
        public void close() {
            loopback.close();
        }
    }
}
