package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Client;
import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;
import io.jangada.testing.tls.TestCertificates;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Moves a Kubernetes API server, which etcd knows by its certificate, from etcd to a standby. */
@Tag("long")
final class KubernetesStandbyIT {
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
        var scenario = new KubernetesMigrationScenario(folder, certificates);
        String source = "127.0.0.1:" + FreePorts.free(1).getFirst();
        List<String> flags = new ArrayList<>(certificates.secureFlags("db"));
        flags.add("--follow=https://" + source);
        flags.add("--follow-cacert=" + certificates.file("ca.crt"));
        flags.add("--follow-cert=" + certificates.file("root.crt"));
        flags.add("--follow-key=" + certificates.file("root.key"));
        EndToEndCluster standby = EndToEndCluster.secureSingle(flags, scenario.rootClient());
        var operator =
                new StandbyOperator(
                        "--endpoints=https://" + standby.endpoint(0),
                        "--cacert=" + certificates.file("ca.crt"),
                        "--cert=" + certificates.file("root.crt"),
                        "--key=" + certificates.file("root.key"));
        try {
            KubernetesMigrationScenario.Served before;
            try (TestProcess etcd =
                    scenario.startEtcd(
                            source,
                            "--client-cert-auth",
                            "--trusted-ca-file=" + certificates.file("ca.crt"))) {
                etcd.awaitLine("ready to serve client requests");
                enableAuth(scenario.rootClient().endpoints(List.of(source)));
                standby.launchAll();
                operator.awaitFollowing();
                before = scenario.createObjectsOn(source);
                operator.verify();
                operator.promote();
            }
            assertThat(standby.client().users().status().enabled()).isTrue();
            scenario.assertContinuesOn(standby.endpoints(), before);
        } catch (AssertionError | RuntimeException failed) {
            standby.showLogs();
            throw failed;
        } finally {
            standby.shutDown();
        }
    }

    private static void enableAuth(Client.Builder root) {
        try (Client client = root.build()) {
            client.users().add("root", "secret");
            client.users().grantRole("root", "root");
            client.users().enable();
        }
    }
}
