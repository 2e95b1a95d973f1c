package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.testing.Await;
import io.jangada.testing.Tools;
import io.jangada.testing.tls.TestCertificates;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Restores an older backup under a control plane that keeps running. */
@Tag("slow")
final class KubernetesRestoreIT {

    /** The API server answers a list at version 0 from its watch cache. */
    private static final String CACHED =
            "--raw=/apis/apps/v1/namespaces/default/deployments?resourceVersion=0";

    @TempDir(factory = DiskTempDirFactory.class)
    private Path folder;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void watchCacheAndInformersConvergeWithoutRestart() throws IOException {
        Tools.assume("kube-apiserver");
        Tools.assume("kubectl");
        TestCertificates certificates = new TestCertificates(folder).member("db").client("root");
        certificates.trust("ca.crt");
        EndToEndCluster cluster =
                EndToEndCluster.secureSingle(
                        certificates.secureFlags("db"),
                        new KubernetesMigrationScenario(folder, certificates).rootClient());
        try (KubernetesControlPlane kubernetes = new KubernetesControlPlane(folder, certificates)) {
            cluster.startAll();
            kubernetes.start(cluster.endpoints(), "--watch-cache=true");
            deploy(kubernetes, "kept");
            OlderBackup backup = new OlderBackup(cluster, folder);
            backup.save(
                    "--cacert=" + certificates.file("ca.crt"),
                    "--cert=" + certificates.file("root.crt"),
                    "--key=" + certificates.file("root.key"));
            deploy(kubernetes, "lost");
            kubernetes.kubectlOk("delete", "deployment", "kept");
            awaitPods(kubernetes, "kept", 0);
            assertThat(kubernetes.kubectlOk("get", CACHED)).contains("\"lost\"");

            backup.restore();

            Await.sparingly(
                    "the watch cache shows the restored state",
                    () -> {
                        String cached = kubernetes.kubectl("get", CACHED).out();
                        return cached.contains("\"kept\"") && !cached.contains("\"lost\"");
                    });
            // A controller whose informer still took "kept" for deleted would not replace its pod.
            kubernetes.kubectlOk("delete", "pods", "--selector=app=kept");
            awaitPods(kubernetes, "kept", 1);
            deploy(kubernetes, "later");
        } finally {
            cluster.shutDown();
        }
    }

    private static void deploy(KubernetesControlPlane kubernetes, String name) {
        kubernetes.kubectlOk("create", "deployment", name, "--image=web");
        awaitPods(kubernetes, name, 1);
    }

    private static void awaitPods(KubernetesControlPlane kubernetes, String name, int count) {
        Await.sparingly(
                count + " pods of " + name,
                () ->
                        kubernetes
                                        .kubectl(
                                                "get",
                                                "pods",
                                                "--selector=app=" + name,
                                                "--output=name")
                                        .out()
                                        .lines()
                                        .filter(line -> line.startsWith("pod/"))
                                        .count()
                                == count);
    }
}
