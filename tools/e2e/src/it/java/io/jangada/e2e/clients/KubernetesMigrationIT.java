package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;
import io.jangada.testing.tls.TestCertificates;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Moves a Kubernetes cluster from etcd to three members by a snapshot, as
 * docs/start/snapshot-migration.md describes.
 */
@Tag("slow")
final class KubernetesMigrationIT {
    @TempDir(factory = DiskTempDirFactory.class)
    private Path folder;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void objectsKeepTheirResourceVersionsAndWatchesResume() throws IOException {
        Tools.require("etcd");
        Tools.assume("kube-apiserver");
        Tools.assume("kubectl");
        TestCertificates certificates = new TestCertificates(folder).member("db").client("root");
        certificates.trust("ca.crt");
        String endpoint = "127.0.0.1:" + FreePorts.free(1).getFirst();
        Path snapshot = folder.resolve("etcd.db");
        var scenario = new KubernetesMigrationScenario(folder, certificates);

        KubernetesMigrationScenario.Served before;
        try (TestProcess etcd = scenario.startEtcd(endpoint)) {
            etcd.awaitLine("ready to serve client requests");
            before = scenario.createObjectsOn(endpoint);
            succeed(
                    "etcdctl",
                    "--endpoints=https://" + endpoint,
                    "--dial-timeout=1m",
                    "--cacert=" + certificates.file("ca.crt"),
                    "snapshot",
                    "save",
                    snapshot.toString());
        }

        EndToEndCluster cluster =
                EndToEndCluster.secure(certificates.secureFlags("db"), scenario.rootClient());
        try {
            cluster.startAll(JangadaCommand.server(), i -> restore(snapshot, cluster, i));
            scenario.assertContinuesOn(cluster.endpoints(), before);
        } finally {
            cluster.shutDown();
        }
    }

    private void restore(Path snapshot, EndToEndCluster cluster, int member) {
        succeed(
                JangadaCommand.launcher().toString(),
                "snapshot",
                "restore",
                snapshot.toString(),
                "--name=" + EndToEndCluster.name(member),
                "--data-dir=" + cluster.data(member),
                "--initial-cluster=" + cluster.initialCluster(),
                "--initial-advertise-peer-urls=" + cluster.peer(member));
    }

    private void succeed(String... command) {
        ExitResult result = TestProcess.run(folder, List.of(command));
        assertThat(result.status()).as(result.out()).isZero();
    }
}
