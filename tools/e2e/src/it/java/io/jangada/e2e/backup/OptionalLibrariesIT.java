package io.jangada.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.MetricsScraper;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A member pays for the S3 client, Tink and OpenTelemetry only if it is configured to use them. */
final class OptionalLibrariesIT {
    @TempDir private Path folder;

    @Test
    void backupToADirectoryLoadsNoneOfThem() throws IOException {
        Path classes = folder.resolve("classes");
        EndToEndCluster cluster =
                EndToEndCluster.single("--backup-to", "" + folder.resolve("backup"));
        try {
            cluster.startAll(
                    JangadaCommand.server(
                            List.of("-Xlog:class+load:file=" + classes + "::filecount=0")));
            cluster.client().put("key", "value");
            Await.sparingly(
                    "a full backup",
                    () ->
                            MetricsScraper.read(
                                            cluster.endpoint(0),
                                            "jangada_backup_last_full_timestamp_seconds")
                                    > 0);
        } finally {
            cluster.shutDown();
        }
        assertThat(Files.readAllLines(classes))
                .anyMatch(line -> line.contains("targets.DirectoryTarget "))
                .filteredOn(line ->
                        line.contains("software.amazon.")
                                || line.contains("crypto.tink.")
                                || line.contains("io.opentelemetry."))
                .isEmpty();
    }
}
