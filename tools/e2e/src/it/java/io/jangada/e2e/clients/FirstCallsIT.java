package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Watch;
import io.jangada.client.Watcher;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Some clients wait only briefly for their first transaction, or delete a key right after asking
 * for a watch. Initializing classes is most of what makes a first call slow, with or without an AOT
 * cache, and unlike the time it does not depend on the machine.
 */
final class FirstCallsIT {
    /** The count of 0.5.0 for the same calls, with the lambdas that a cache would have. */
    private static final int CLASSES_MAX = 458;

    @TempDir private Path folder;

    @Test
    void firstCallsInitializeFewClassesAndNoDescriptors() throws Exception {
        Path log = folder.resolve("classes");
        EndToEndCluster cluster = EndToEndCluster.single();
        try {
            cluster.startAll(
                    JangadaCommand.server(
                            List.of("-Xlog:class+init:file=" + log + "::filecount=0")));
            var _ =
                    cluster.client()
                            .txn(Operation.Txn.when().then(Operation.Put.of("key", "value")));
            try (Watcher watcher = cluster.client().watch(Watch.of(Range.key("key")))) {
                cluster.client().put("key", "other");
                assertThat(watcher.next().events()).hasSize(1);
            }
        } finally {
            cluster.shutDown();
        }
        assertThat(Files.readAllLines(log))
                .filteredOn(line -> line.matches(".* Initializing .* by thread \"jangada-client.*"))
                .isNotEmpty()
                .noneMatch(line -> line.matches(".*(protobuf/Descriptor|/(Kv|Watch)Proto').*"))
                .hasSizeLessThanOrEqualTo(CLASSES_MAX);
    }
}
