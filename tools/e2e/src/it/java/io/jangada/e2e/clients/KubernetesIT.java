package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Client;
import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.Await;
import io.jangada.testing.Tools;
import io.jangada.testing.tls.TestCertificates;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Runs a Kubernetes control plane on members under {@code --secure}. */
@Tag("long")
final class KubernetesIT {
    private static final TestCertificates CERTIFICATES = certificates();

    @RegisterExtension
    static final EndToEndCluster CLUSTER =
            EndToEndCluster.secure(
                    CERTIFICATES.secureFlags("db"),
                    Client.builder()
                            .caCertificates(CERTIFICATES.file("ca.crt"))
                            .certificate(
                                    CERTIFICATES.file("root.crt"), CERTIFICATES.file("root.key")));

    @TempDir private static Path folder;

    private static KubernetesControlPlane kubernetes;

    private static TestCertificates certificates() {
        try {
            TestCertificates certificates =
                    new TestCertificates(DiskTempDirFactory.create()).member("db").client("root");
            certificates.trust("ca.crt");
            return certificates;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @BeforeAll
    static void start() throws IOException {
        Tools.assume("kube-apiserver");
        Tools.assume("kubectl");
        kubernetes = new KubernetesControlPlane(folder, CERTIFICATES);
        kubernetes.start(CLUSTER.endpoints(), "--etcd-compaction-interval=3s");
    }

    @AfterAll
    static void stop() {
        if (kubernetes != null) {
            kubernetes.close();
        }
    }

    /** The controllers create and delete the pods, which relies on watches. */
    @Test
    void deploymentGetsItsPodsAcrossLeaderKill() {
        kubernetes.kubectlOk("create", "deployment", "web", "--image=web", "--replicas=10");
        int leader = CLUSTER.awaitLeader();
        CLUSTER.kill(leader);
        CLUSTER.start(leader);
        awaitPods(10);
        kubernetes.kubectlOk("scale", "deployment", "web", "--replicas=3");
        awaitPods(3);
        kubernetes.kubectlOk("delete", "deployment", "web");
        awaitPods(0);
        CLUSTER.awaitServing(leader);
    }

    private static void awaitPods(int count) {
        Await.sparingly(
                count + " pods",
                () ->
                        kubernetes.kubectlOk("get", "pods", "--output=name").lines().count()
                                == count);
    }

    @Tag("slow")
    @Test
    void listAndWatchSeeAllObjectsCreatedAcrossLeaderKill() throws IOException {
        Path objects = folder.resolve("objects.yaml");
        Files.writeString(
                objects,
                IntStream.range(0, 150)
                        .mapToObj(KubernetesIT::configMap)
                        .collect(Collectors.joining("---\n")));
        kubernetes.kubectlOk("create", "namespace", "many");
        try (TestProcess watching =
                        kubernetes.startKubectl(
                                "watch.log",
                                "get",
                                "configmaps",
                                "--namespace=many",
                                "--selector=of=us",
                                "--output=name",
                                "--watch");
                TestProcess creating =
                        kubernetes.startKubectl("create.log", "create", "--filename=" + objects)) {
            creating.awaitLine("configmap/c20 created");
            int leader = CLUSTER.awaitLeader();
            CLUSTER.kill(leader);
            CLUSTER.start(leader);
            creating.awaitExit();
            // A failed create may still have been applied, as with etcd.
            kubernetes.kubectlOk("apply", "--filename=" + objects);
            List<String> all = IntStream.range(0, 150).mapToObj(i -> "configmap/c" + i).toList();
            assertThat(listConfigMaps("--chunk-size=40")).containsExactlyInAnyOrderElementsOf(all);
            Await.sparingly("all seen", () -> watching.log().lines().distinct().count() == 150);
            CLUSTER.awaitServing(leader);
        }
        kubernetes.kubectlOk("delete", "namespace", "many", "--timeout=60s");
        assertThat(listConfigMaps("--chunk-size=40")).isEmpty();
    }

    private static String configMap(int number) {
        return """
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: c%d, namespace: many, labels: {of: us}}
        """
                .formatted(number);
    }

    private static List<String> listConfigMaps(String option) {
        return kubernetes
                .kubectlOk(
                        "get",
                        "configmaps",
                        "--namespace=many",
                        "--selector=of=us",
                        "--output=name",
                        option)
                .lines()
                .toList();
    }

    /** The API server compacts the history, so a paginated list at an old revision expires. */
    @Test
    void continueTokenExpiresAfterCompaction() {
        Await.sparingly(
                "a token is used before it expires",
                () -> read(secondPage()).contains("\"kind\":\"NamespaceList\""));
        String page = secondPage();
        Await.sparingly("it expires", () -> read(page).contains("Expired"));
    }

    /** Lists the first namespace, and returns the path of the next page. */
    private static String secondPage() {
        String path = "/api/v1/namespaces?limit=1";
        String first = kubernetes.kubectlOk("get", "--raw=" + path);
        Matcher token = Pattern.compile("\"continue\":\"([^\"]+)\"").matcher(first);
        assertThat(token.find()).as(first).isTrue();
        return path + "&continue=" + token.group(1);
    }

    private static String read(String path) {
        return kubernetes.kubectl("get", "--raw=" + path).out();
    }
}
