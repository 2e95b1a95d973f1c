package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.manual.ManualPage;
import io.jangada.e2e.manual.ManualPage.Step;
import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs the migration of docs/start/kubeadm.md under two API servers and a controller manager, with
 * steady writes and an open watch.
 */
@Tag("long")
final class KubernetesStandbyIT {
    private static final Pattern PROBE =
            Pattern.compile("httpGet: \\{host: (.*), port: (.*), path: (.*)}");
    private static final String STORE_ERRORS = "etcd_request_errors_total";
    private static final String CACHE_LISTS = "apiserver_watch_cache_initializations_total";

    @TempDir(factory = DiskTempDirFactory.class)
    private Path folder;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void noRequestFailsAndNoWatchListsAgain() throws IOException {
        try (KubeadmNode node = new KubeadmNode(folder)) {
            try {
                migrate(node, node.page);
            } catch (AssertionError | RuntimeException failed) {
                failed.addSuppressed(new AssertionError("the logs end with:\n" + node.logTails()));
                throw failed;
            }
        }
    }

    private static void migrate(KubeadmNode node, ManualPage page) throws IOException {
        TestProcess etcd = node.startEtcd();
        ApiServer onEtcd = node.startApiServer();
        try (KubernetesLoad load = new KubernetesLoad(onEtcd)) {
            node.startStandby();

            // One API server has moved, and serves beside the one that has not.
            page.steps("Move the API servers").forEach(page::run);
            ApiServer a = node.startApiServer();
            TestProcess controllers = node.startControllerManager(a);
            load.use(a, onEtcd);
            load.failOver(onEtcd, a);
            ApiServer b = node.startApiServer();
            load.use(a, b);
            assertControllersWork(b, "forwarded");
            List<String> lists = samples(CACHE_LISTS, a, b);
            List<String> errors = samples(STORE_ERRORS, a, b);

            List<Step> promotion = page.steps("Promote");
            page.run(promotion.get(0));
            load.awaitProgress();
            page.run(promotion.get(1));
            KubeadmNode.stop(etcd);
            load.awaitProgress();
            assertControllersWork(b, "promoted");

            load.assertWatchSawEveryWrite();
            assertThat(samples(STORE_ERRORS, a, b)).isEqualTo(errors);
            assertThat(samples(CACHE_LISTS, a, b)).isNotEmpty().isEqualTo(lists);
            assertEachWatchListedOnce(controllers);
            assertPodIsValid(Files.readString(node.manifest("jangada")), a);
        }
    }

    /** A deployment gets its pod only if two controllers see their events, and can write. */
    private static void assertControllersWork(ApiServer server, String name) {
        // No pod is admitted without this account.
        Await.sparingly(
                "the service account",
                () -> server.has("/api/v1/namespaces/default/serviceaccounts/default"));
        server.create(
                "/apis/apps/v1/namespaces/default/deployments",
                """
                metadata: {name: NAME}
                spec:
                  selector: {matchLabels: {app: NAME}}
                  template:
                    metadata: {labels: {app: NAME}}
                    spec: {containers: [{name: web, image: web}]}
                """
                        .replace("NAME", name));
        Await.sparingly(
                "a pod of " + name,
                () -> server.get("/api/v1/namespaces/default/pods").contains(name + "-"));
    }

    private static List<String> samples(String metric, ApiServer... servers) {
        return Stream.of(servers).flatMap(server -> server.metric(metric).stream()).toList();
    }

    private static void assertEachWatchListedOnce(TestProcess controllers) {
        List<String> log = controllers.log().lines().toList();
        assertThat(log).noneMatch(line -> line.contains("leaderelection lost"));
        assertThat(log.stream().filter(line -> line.contains("Listing and watching")))
                .isNotEmpty()
                .hasSameSizeAs(
                        log.stream().filter(line -> line.contains("Starting reflector")).toList());
    }

    /** Kubernetes accepts every field of the pod, and the member passes its probes. */
    private static void assertPodIsValid(String pod, ApiServer server) throws IOException {
        server.create("/api/v1/namespaces/kube-system/pods?dryRun=All&fieldValidation=Strict", pod);
        List<String> probes =
                PROBE.matcher(pod)
                        .results()
                        .map(at -> "http://" + at.group(1) + ":" + at.group(2) + at.group(3))
                        .toList();
        assertThat(probes).hasSize(3);
        for (String probe : probes) {
            assertThat(URI.create(probe).toURL().openStream()).hasContent("ok");
        }
    }
}
