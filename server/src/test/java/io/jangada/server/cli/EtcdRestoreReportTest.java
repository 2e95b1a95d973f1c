package io.jangada.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.etcdfile.EtcdSnapshotFile;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;

final class EtcdRestoreReportTest {
    @Test
    void warnsOnlyIfTheStoreExceedsTheQuota() throws IOException {
        EtcdSnapshotFile snapshot =
                EtcdSnapshotFile.read(
                        Path.of("src/test/resources/etcd/etcd-3.6.14.db"),
                        EtcdSnapshotFile.HashCheck.REQUIRED,
                        _ -> {});
        long store = snapshot.storeBytes(true);
        EtcdRestoreReport report = new EtcdRestoreReport(snapshot, false);

        assertThat(report.warnings(3 * store)).isEmpty();
        assertThat(report.warnings(2 * store))
                .singleElement()
                .asString()
                .contains("--quota-backend-bytes " + 2 * store + " and JANGADA_JAVA_OPTS=-Xmx1m");
        assertThat(new EtcdRestoreReport(snapshot, true).warnings(2 * store)).isEmpty();
    }
}
