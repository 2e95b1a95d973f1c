package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

import io.jangada.client.Client;
import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;
import io.jangada.testing.tls.TestCertificates;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Moves a Kubernetes cluster from etcd to three members, as docs/migration.md describes. */
@Tag("slow")
final class KubernetesMigrationIT {
    /** The API server then answers lists and watches from the store alone. */
    private static final String NO_CACHE = "--watch-cache=false";

    private static final String CONFIG_MAPS = "--raw=/api/v1/namespaces/shop/configmaps";

    @TempDir(factory = DiskTempDirFactory.class)
    private Path folder;

    /** What the API server says about the test's objects, now and since an old resource version. */
    private record Served(String objects, String oldList, List<String> events) {}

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
        String oldVersion;
        Served before;
        try (TestProcess etcd = startEtcd(certificates, endpoint)) {
            etcd.awaitLine("ready to serve client requests");
            try (KubernetesControlPlane kubernetes = controlPlane("on-etcd", certificates)) {
                kubernetes.startApiServer(List.of(endpoint), NO_CACHE);
                oldVersion = createObjects(kubernetes);
                before = served(kubernetes, oldVersion, 3);
            }
            succeed(
                    "etcdctl",
                    "--endpoints=https://" + endpoint,
                    "--dial-timeout=1m",
                    "--cacert=" + certificates.file("ca.crt"),
                    "snapshot",
                    "save",
                    snapshot.toString());
        }
        assertThat(before.objects).contains("\"resourceVersion\"", "\"kind\": \"Secret\"");
        assertThat(before.events.stream().map(event -> json(event).get("type").getAsString()))
                .containsExactly("MODIFIED", "DELETED", "ADDED");

        EndToEndCluster cluster =
                EndToEndCluster.secure(
                        certificates.secureFlags("db"),
                        Client.builder()
                                .caCertificates(certificates.file("ca.crt"))
                                .certificate(
                                        certificates.file("root.crt"),
                                        certificates.file("root.key")));
        try (KubernetesControlPlane kubernetes = controlPlane("on-jangada", certificates)) {
            cluster.startAll(JangadaCommand.server(), i -> restore(snapshot, cluster, i));
            kubernetes.startApiServer(cluster.endpoints(), NO_CACHE);
            assertThat(served(kubernetes, oldVersion, 3)).isEqualTo(before);

            // The update is conditional on a resource version that etcd assigned.
            Path objects = Files.writeString(folder.resolve("objects.json"), before.objects);
            Path edited =
                    Files.writeString(
                            folder.resolve("edited.json"), before.objects.replace("blue", "red"));
            kubernetes.kubectlOk("replace", "--validate=false", "--filename=" + edited);
            assertThat(kubernetes.kubectl("replace", "--validate=false", "--filename=" + objects))
                    .extracting(ExitResult::out)
                    .asString()
                    .contains("the object has been modified");
            assertThat(served(kubernetes, oldVersion, 4).events.getLast()).contains("\"red\"");
        } finally {
            cluster.shutDown();
        }
    }

    private KubernetesControlPlane controlPlane(String name, TestCertificates certificates)
            throws IOException {
        return new KubernetesControlPlane(
                Files.createDirectory(folder.resolve(name)), certificates);
    }

    private TestProcess startEtcd(TestCertificates certificates, String endpoint) {
        String peer = "http://127.0.0.1:" + FreePorts.free(1).getFirst();
        return TestProcess.start(
                folder.resolve("etcd.log"),
                List.of(
                        "etcd",
                        "--data-dir=" + folder.resolve("etcd"),
                        "--listen-client-urls=https://" + endpoint,
                        "--advertise-client-urls=https://" + endpoint,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=default=" + peer,
                        "--cert-file=" + certificates.file("db.crt"),
                        "--key-file=" + certificates.file("db.key")));
    }

    /** Returns a resource version after which one config map is changed, deleted and added each. */
    private static String createObjects(KubernetesControlPlane kubernetes) {
        kubernetes.kubectlOk("create", "namespace", "shop");
        inShop(kubernetes, "create deployment web --image=web");
        inShop(kubernetes, "create secret generic login --from-literal=password=example");
        inShop(kubernetes, "create configmap changed");
        inShop(kubernetes, "create configmap deleted");
        String version =
                json(kubernetes.kubectlOk("get", CONFIG_MAPS))
                        .getAsJsonObject("metadata")
                        .get("resourceVersion")
                        .getAsString();
        inShop(kubernetes, "label configmap changed colour=blue");
        inShop(kubernetes, "delete configmap deleted --wait=false");
        inShop(kubernetes, "create configmap added");
        return version;
    }

    private static String inShop(KubernetesControlPlane kubernetes, String command) {
        return kubernetes.kubectlOk((command + " --namespace=shop").split(" "));
    }

    private static Served served(KubernetesControlPlane kubernetes, String version, int events) {
        String since = CONFIG_MAPS + "?resourceVersion=" + version;
        try (TestProcess watch =
                kubernetes.startKubectl("watch" + events + ".log", "get", since + "&watch=true")) {
            Await.until(
                    events + " events",
                    () -> watch.log().chars().filter(c -> c == '\n').count() >= events);
            return new Served(
                    inShop(kubernetes, "get configmaps,secrets,deployments --output=json"),
                    kubernetes.kubectlOk("get", since + "&resourceVersionMatch=Exact"),
                    watch.log().lines().toList());
        }
    }

    private static JsonObject json(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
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
