package io.jangada.cli.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.backup.etcdfile.EtcdSnapshotFile;
import io.jangada.kv.History;
import io.jangada.node.Seed;
import io.jangada.server.config.InitialCluster;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ServerRestore;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;

final class RestoreReportTest {
    private static final Path DIRECTORY = Path.of("d");

    private static RestoreReport report(long revisionBump) throws IOException, StartupException {
        EtcdSnapshotFile snapshot =
                EtcdSnapshotFile.read(
                        Path.of("../backup/src/test/resources/etcd/etcd-3.6.14.db"),
                        EtcdSnapshotFile.HashCheck.REQUIRED,
                        Path.of(System.getProperty("java.io.tmpdir")),
                        _ -> {});
        InitialCluster cluster = InitialCluster.parse("c", "a=http://127.0.0.1:1", "t");
        return new RestoreReport(
                new ServerRestore(
                        DIRECTORY,
                        cluster,
                        "a",
                        snapshot,
                        revisionBump,
                        2,
                        History.Cause.RESTORED,
                        true,
                        false));
    }

    private static RestoreSpaceCheck free(long bytes) {
        return new RestoreSpaceCheck(DIRECTORY, bytes);
    }

    @Test
    void warnsOnlyIfTheStoreExceedsTheQuota() throws Exception {
        RestoreReport report = report(0);
        long store = report.restore().storeSize().quotaBytes();
        assertThat(report.warnings(store + 1, free(Long.MAX_VALUE))).isEmpty();
        assertThat(report.warnings(store, free(Long.MAX_VALUE)))
                .singleElement()
                .asString()
                .endsWith("--quota-backend-bytes " + 2 * store);
        assertThat(report(1).warnings(store, free(Long.MAX_VALUE))).isEmpty();
    }

    @Test
    void warnsIfTheEngineMayNotFitBesideTheSnapshot() throws Exception {
        RestoreReport report = report(0);
        long needed =
                2 * report.restore().storeSize().dataBytes() + RestoreSpaceCheck.RESERVE_BYTES;
        assertThat(report.warnings(Long.MAX_VALUE, free(needed))).isEmpty();
        assertThat(report.warnings(Long.MAX_VALUE, free(needed - 1)))
                .singleElement()
                .asString()
                .contains("the restore and the first start together need up to 537 MB");
    }

    @Test
    void refusesADiskThatHoldsTheKeysAndValuesButNotTheirSnapshot() throws Exception {
        ServerRestore restore = report(0).restore();
        long needed = restore.measureSnapshot();
        assertThat(needed).isGreaterThan(restore.storeSize().dataBytes());
        free(needed).require(restore);
        assertThatThrownBy(() -> free(needed - 1).require(restore))
                .hasMessageContaining("free, but the restore needs");
    }

    @Test
    void refusesSnapshotAboveTheLimitOnAnyDisk() throws Exception {
        free(Long.MAX_VALUE).require(Seed.STATE_BYTES_MAX);
        assertThatThrownBy(() -> free(Long.MAX_VALUE).require(64L << 30))
                .hasMessageContaining("68719476736 bytes, but a restore takes at most 68718428160");
    }

    @Test
    void refusesSnapshotThatCannotFit() throws Exception {
        free(2_000).require(2_000);
        assertThatThrownBy(() -> free(2_000).require(3_000))
                .hasMessageContaining("d has 2.0 kB free, but the restore needs 3.0 kB");
    }
}
