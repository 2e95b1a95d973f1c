package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

import io.jangada.client.Client;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.testing.tls.TestCertificates;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What a Kubernetes API server does before and after its store has moved from etcd to Jangada. */
final class KubernetesMigrationScenario {
    /** The API server then answers lists and watches from the store alone. */
    private static final String NO_CACHE = "--watch-cache=false";

    private static final String CONFIG_MAPS = "--raw=/api/v1/namespaces/shop/configmaps";

    private final Path folder;
    private final TestCertificates certificates;

    /** What the API server says about the test's objects, now and since {@code oldVersion}. */
    record Served(String oldVersion, String objects, String oldList, List<String> events) {}

    /** The certificates must include {@code db} and {@code root}. */
    KubernetesMigrationScenario(Path folder, TestCertificates certificates) {
        this.folder = folder;
        this.certificates = certificates;
    }

    Client.Builder rootClient() {
        return Client.builder()
                .caCertificates(certificates.file("ca.crt"))
                .certificate(certificates.file("root.crt"), certificates.file("root.key"));
    }

    /** Starts an API server on etcd, creates the objects and stops it. */
    Served createObjectsOn(String endpoint) throws IOException {
        try (KubernetesControlPlane kubernetes = controlPlane("on-etcd")) {
            kubernetes.startApiServer(List.of(endpoint), NO_CACHE);
            Served before = served(kubernetes, createObjects(kubernetes), 3);
            assertThat(before.objects).contains("\"resourceVersion\"", "\"kind\": \"Secret\"");
            assertThat(before.events.stream().map(event -> json(event).get("type").getAsString()))
                    .containsExactly("MODIFIED", "DELETED", "ADDED");
            return before;
        }
    }

    /** Asserts that an API server on the new store serves the same, and accepts updates. */
    void assertContinuesOn(List<String> endpoints, Served before) throws IOException {
        try (KubernetesControlPlane kubernetes = controlPlane("on-jangada")) {
            kubernetes.startApiServer(endpoints, NO_CACHE);
            assertThat(served(kubernetes, before.oldVersion, 3)).isEqualTo(before);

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
            assertThat(served(kubernetes, before.oldVersion, 4).events.getLast())
                    .contains("\"red\"");
        }
    }

    private KubernetesControlPlane controlPlane(String name) throws IOException {
        return new KubernetesControlPlane(
                Files.createDirectory(folder.resolve(name)), certificates);
    }

    TestProcess startEtcd(String endpoint) {
        String peer = "http://127.0.0.1:" + FreePorts.free(1).getFirst();
        List<String> command =
                List.of(
                        "etcd",
                        "--data-dir=" + folder.resolve("etcd"),
                        "--listen-client-urls=https://" + endpoint,
                        "--advertise-client-urls=https://" + endpoint,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=default=" + peer,
                        "--cert-file=" + certificates.file("db.crt"),
                        "--key-file=" + certificates.file("db.key"));
        return TestProcess.start(folder.resolve("etcd.log"), command);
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
                    version,
                    inShop(kubernetes, "get configmaps,secrets,deployments --output=json"),
                    kubernetes.kubectlOk("get", since + "&resourceVersionMatch=Exact"),
                    watch.log().lines().toList());
        }
    }

    private static JsonObject json(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
    }
}
