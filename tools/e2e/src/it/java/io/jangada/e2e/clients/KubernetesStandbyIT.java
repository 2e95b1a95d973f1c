package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Client;
import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.EndToEndCluster;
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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Moves a running Kubernetes API server from etcd to a standby, and then to a second one. It lists
 * all three from its start, logs in by its certificate, and takes writes throughout.
 */
@Tag("long")
final class KubernetesStandbyIT {
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";

    @TempDir(factory = DiskTempDirFactory.class)
    private Path folder;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void writesAndWatchesGoOnAcrossAPromotionAndASwitchover() throws IOException {
        Tools.require("etcd");
        Tools.assume("kube-apiserver");
        Tools.assume("kubectl");
        TestCertificates certificates = new TestCertificates(folder).member("db").client("root");
        certificates.trust("ca.crt");
        var scenario = new KubernetesMigrationScenario(folder, certificates);
        String source = "127.0.0.1:" + FreePorts.free(1).getFirst();
        EndToEndCluster first = standbyOf(source, certificates, scenario);
        EndToEndCluster second = standbyOf(first.endpoint(0), certificates, scenario);
        try (TestProcess etcd =
                        scenario.startEtcd(
                                source,
                                "--client-cert-auth",
                                "--trusted-ca-file=" + certificates.file("ca.crt"));
                var kubernetes = new KubernetesControlPlane(folder, certificates)) {
            etcd.awaitLine("ready to serve client requests");
            enableAuth(scenario.rootClient().endpoints(List.of(source)));
            first.launchAll();
            StandbyOperator operator = operatorOf(first, certificates);
            operator.awaitFollowing();
            // gRPC backs off from an endpoint that is down, and would find this one too late.
            second.launchAll();
            operatorOf(second, certificates).awaitFollowing();
            kubernetes.startApiServer(
                    List.of(source, first.endpoint(0), second.endpoint(0)), "--watch-cache=true");
            try (TestProcess watch =
                            kubernetes.startKubectl(
                                    "watch.log", "get", "--raw=" + CONFIG_MAPS + "?watch=true");
                    Writer writer = new Writer(kubernetes)) {
                writer.awaitWrites();
                operator.verify();
                assertThat(writer.failures).isEmpty();

                operator.promote();
                // A fenced etcd fails the writes that reach it, and its watches stay silent.
                etcd.handle().destroyForcibly();
                etcd.awaitExit();
                writer.awaitWrites();
                writer.failures.clear();

                operator = operatorOf(second, certificates);
                operator.awaitFollowing();
                operator.switchOver();
                writer.awaitWrites();
                assertThat(writer.failures).isEmpty();

                List<String> names = List.copyOf(writer.acknowledged);
                assertThat(kubernetes.kubectlOk("get", "--raw=" + CONFIG_MAPS)).contains(names);
                Await.until("the last event", () -> watch.log().contains(names.getLast()));
                assertThat(watch.log()).containsSubsequence(names);
            }
        } catch (AssertionError | RuntimeException failed) {
            first.showLogs();
            second.showLogs();
            throw failed;
        } finally {
            second.shutDown();
            first.shutDown();
        }
    }

    /** Creates one config map after another. */
    private static final class Writer implements AutoCloseable {
        /** Each name has its quotes, as in JSON. */
        final List<String> acknowledged = new CopyOnWriteArrayList<>();

        final List<String> failures = new CopyOnWriteArrayList<>();
        private final CompletableFuture<Void> loop;
        private volatile boolean isClosed;

        Writer(KubernetesControlPlane kubernetes) {
            loop = CompletableFuture.runAsync(() -> write(kubernetes), Thread.ofPlatform()::start);
        }

        private void write(KubernetesControlPlane kubernetes) {
            for (int i = 0; !isClosed; i++) {
                ExitResult result = kubernetes.kubectl("create", "configmap", "map-" + i);
                if (result.status() == 0) {
                    acknowledged.add("\"map-" + i + "\"");
                } else {
                    failures.add(result.out());
                }
            }
        }

        void awaitWrites() {
            int count = acknowledged.size() + 5;
            Await.until("five more writes", () -> acknowledged.size() >= count);
        }

        @Override
        public void close() {
            isClosed = true;
            loop.join();
        }
    }

    private static EndToEndCluster standbyOf(
            String source, TestCertificates certificates, KubernetesMigrationScenario scenario) {
        List<String> flags = new ArrayList<>(certificates.secureFlags("db"));
        flags.add("--follow=https://" + source);
        flags.add("--follow-cacert=" + certificates.file("ca.crt"));
        flags.add("--follow-cert=" + certificates.file("root.crt"));
        flags.add("--follow-key=" + certificates.file("root.key"));
        return EndToEndCluster.secureSingle(flags, scenario.rootClient());
    }

    private static StandbyOperator operatorOf(
            EndToEndCluster standby, TestCertificates certificates) {
        return new StandbyOperator(
                "--endpoints=https://" + standby.endpoint(0),
                "--cacert=" + certificates.file("ca.crt"),
                "--cert=" + certificates.file("root.crt"),
                "--key=" + certificates.file("root.key"));
    }

    private static void enableAuth(Client.Builder root) {
        try (Client client = root.build()) {
            client.users().add("root", "secret");
            client.users().grantRole("root", "root");
            client.users().enable();
        }
    }
}
