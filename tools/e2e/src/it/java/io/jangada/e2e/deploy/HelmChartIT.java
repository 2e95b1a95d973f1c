package io.jangada.e2e.deploy;

import static io.jangada.e2e.deploy.LocalKubelet.name;
import static io.jangada.e2e.deploy.LocalKubelet.objects;
import static io.jangada.e2e.deploy.LocalKubelet.text;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;

import io.jangada.e2e.clients.KubernetesControlPlane;
import io.jangada.e2e.deploy.LocalContainers.Container;
import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;
import io.jangada.testing.EtcdProcess;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;
import io.jangada.testing.tls.TestCertificates;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Installs the chart on a real API server, in namespaces that enforce the Pod Security Standard
 * "restricted". The real controllers create the pods, and {@link LocalKubelet} runs them.
 */
@Tag("long")
final class HelmChartIT {
    private static final String MEMBERS = "app.kubernetes.io/component=member";
    private static final String RESTORE = "/etc/jangada/scripts/restore.sh";
    private static final String IMAGE = "--set=image.repository=registry.example/jangada";
    private static final String CHART = DeployFiles.CHART.toString();

    /** The StatefulSet of the chart of 0.5.0, whose number of members was fixed. */
    private static final String EARLIER_CHART =
            DeployFiles.CHART
                    .resolve("../../../tools/e2e/src/it/charts/fixed-members")
                    .normalize()
                    .toString();

    private static final TestCertificates CERTIFICATES = certificates();

    /** The API server's own store, which costs less than a JVM. KubernetesIT gives it Jangada. */
    private static EtcdProcess store;

    @TempDir private static Path controlPlaneFolder;

    private static KubernetesControlPlane kubernetes;

    @TempDir private Path folder;

    private LocalContainers containers;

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
    static void startKubernetes() throws IOException {
        List.of("kube-apiserver", "kubectl", "helm").forEach(Tools::assume);
        Tools.require("curl");
        int port = FreePorts.free();
        store =
                EtcdProcess.start(
                        controlPlaneFolder,
                        port,
                        FreePorts.free(),
                        "--listen-client-urls=https://127.0.0.1:" + port,
                        "--cert-file=" + CERTIFICATES.file("db.crt"),
                        "--key-file=" + CERTIFICATES.file("db.key"));
        kubernetes = new KubernetesControlPlane(controlPlaneFolder, CERTIFICATES);
        kubernetes.start(List.of("127.0.0.1:" + port), "--etcd-compaction-interval=0");
    }

    @AfterAll
    static void stopKubernetes() {
        if (kubernetes != null) {
            kubernetes.close();
        }
        if (store != null) {
            store.close();
        }
    }

    @BeforeEach
    void createContainers() throws IOException {
        containers = new LocalContainers(folder);
    }

    @AfterEach
    void killContainers() throws IOException {
        containers.close();
    }

    @Test
    void membersWithTlsAreBackedUpAndStayAliveWithoutQuorum() throws IOException {
        LocalKubelet kubelet = namespace("secure");
        createTlsSecrets(kubelet);
        helmOk(
                kubelet,
                "install",
                "tls.secretName=members,tls.clientSecretName=root,maxClusterVersion=4",
                "backup.enabled=true,backup.keep=2");
        List<JsonObject> pods = kubelet.awaitPods(MEMBERS, 3);
        kubelet.publishServices();
        JsonObject first = pods.getFirst();
        Container shell = kubelet.container(first);
        assertThat(shell.command()).contains("--max-cluster-version=4");
        TestProcess survivor = containers.start(shell);
        survivor.awaitLine("these have not: jangada-1, jangada-2");

        List<TestProcess> others = start(kubelet, pods.subList(1, 3));
        pods.forEach(pod -> kubelet.await(pod, "readinessProbe"));
        awaitVoters(survivor, 3);
        containers.jangadaOk(shell, "put", "greeting", "hello");
        assertThat(connects(first, 2379, "root")).isTrue();
        assertThat(connects(first, 2379)).as("a client without a certificate").isFalse();
        assertThat(connects(first, 2380, "jangada.secure.svc")).isTrue();
        assertThat(connects(first, 2380, "root")).as("a client as a peer").isFalse();

        Path backups = containers.volume("jangada-backup");
        for (String file :
                List.of(
                        "jangada-20200101T000000Z.db",
                        "jangada-20200102T000000Z.db",
                        "jangada-20200103T000000Z.db.unverified.part",
                        "jangada-mine.db")) {
            Files.writeString(backups.resolve(file), "");
        }
        Container job = backupJob(kubelet);
        ExitResult saved = containers.exec(job, job.command());
        assertThat(saved.status()).as(saved.out()).isZero();
        List<String> kept = files(backups);
        assertThat(kept)
                .hasSize(3)
                .startsWith("jangada-20200102T000000Z.db")
                .endsWith("jangada-mine.db");
        assertThat(backups.resolve(kept.get(1))).isNotEmptyFile();

        others.forEach(TestProcess::close);
        assertAliveButNotReady(kubelet, first);
        ExitResult withoutQuorum = containers.exec(job, job.command());
        assertThat(withoutQuorum.status()).as(withoutQuorum.out()).isOne();
        assertThat(files(backups)).as("without a quorum").isEqualTo(kept);

        survivor.close();
        assertThat(containers.exec(job, job.command()).status()).isOne();
        assertThat(files(backups)).as("after a failed backup").isEqualTo(kept);
    }

    @Test
    void restoredReleaseReplacesALostVolumeAndShrinksToThatPod() throws IOException {
        Path backup = backUpSingleMemberWithPassword();
        LocalKubelet kubelet = namespace("restored");
        helmOk(kubelet, "install", "restore.enabled=true");
        List<JsonObject> pods = kubelet.awaitPods(MEMBERS, 3);
        kubelet.publishServices();
        restore(kubelet, pods, backup);
        List<TestProcess> members = start(kubelet, pods);
        pods.forEach(pod -> kubelet.await(pod, "readinessProbe"));
        Await.sparingly(
                "the cluster is recorded",
                () ->
                        kubelet.get("configmap/jangada-membership")
                                .toString()
                                .contains("\"founded\""));

        members.getFirst().close();
        containers.loseVolume("data-jangada-0");
        Container init = kubelet.initContainer(pods.getFirst(), "restore");
        assertThat(containers.exec(init, init.command()))
                .as("the init container waits for no second restore")
                .isEqualTo(new ExitResult("", 0));
        Container replacement = kubelet.container(pods.getFirst());
        containers.start(replacement);
        kubelet.await(pods.getFirst(), "readinessProbe");

        helmOk(kubelet, "upgrade", "restore.enabled=true,replicas=1");
        members.subList(1, 3).forEach(member -> member.signal("TERM"));
        members.subList(1, 3).forEach(TestProcess::awaitExit);
        assertThat(containers.jangadaOk(replacement, "--user=root:secret", "get", "greeting"))
                .isEqualTo("greeting\nhello\n");
    }

    @Test
    @Tag("slow")
    void replicasChangeTheMembersAndLostVolumesFoundNoCluster() throws IOException {
        LocalKubelet kubelet = namespace("scaled");
        createTlsSecrets(kubelet);
        String tls = "tls.secretName=members,tls.clientSecretName=root";
        helmOk(kubelet, "install", tls, "replicas=3");
        List<JsonObject> pods = kubelet.awaitPods(MEMBERS, 3);
        kubelet.publishServices();
        List<TestProcess> members = start(kubelet, pods);
        TestProcess first = members.getFirst();
        awaitVoters(first, 3);
        Container shell = kubelet.container(pods.getFirst());
        containers.jangadaOk(shell, "put", "greeting", "hello");

        // The leader is among the pods that go.
        first.signal("TERM");
        assertThat(first.awaitExit()).as("a restart removes no member").isZero();
        first = containers.start(shell);
        kubelet.await(pods.getFirst(), "readinessProbe");
        String revision = revision(kubelet);
        helmOk(kubelet, "upgrade", tls, "replicas=1");
        members.subList(1, 3).forEach(member -> member.signal("TERM"));
        members.subList(1, 3).forEach(TestProcess::awaitExit);
        assertThat(containers.jangadaOk(shell, "member", "list")).hasLineCount(1);
        containers.jangadaOk(shell, "put", "greeting", "again");

        // One of the old volumes does not know that its member was removed.
        Files.deleteIfExists(containers.volume("data-jangada-2").resolve("data/removed"));
        helmOk(kubelet, "upgrade", tls, "replicas=3");
        pods = kubelet.awaitPods(MEMBERS, 3);
        assertThat(revision(kubelet)).as("no pod restarts").isEqualTo(revision);
        List<TestProcess> added = start(kubelet, pods.subList(1, 3));
        pods.forEach(pod -> kubelet.await(pod, "readinessProbe"));
        assertThat(containers.jangadaOk(kubelet.container(pods.getLast()), "get", "greeting"))
                .isEqualTo("greeting\nagain\n");

        first.close();
        added.forEach(TestProcess::close);
        for (JsonObject pod : pods) {
            containers.loseVolume("data-" + name(pod));
        }
        for (TestProcess empty : start(kubelet, pods)) {
            empty.awaitLine("It founds no cluster, because one has existed");
        }
    }

    @Test
    void continuousBackupRestoresARevisionOnlyOnce() throws IOException {
        LocalKubelet kubelet = namespace("continuous");
        createSharedClaim(kubelet);
        String backup =
                "replicas=1,continuousBackup.to=/backups/db,continuousBackup.existingClaim=shared";
        helmOk(kubelet, "install", backup);
        JsonObject pod = kubelet.awaitPods(MEMBERS, 1).getFirst();
        kubelet.publishServices();
        Container maintenance = kubelet.initContainer(pod, "maintenance");
        Container shell = kubelet.container(pod);
        try (TestProcess _ = containers.start(shell)) {
            kubelet.await(pod, "readinessProbe");
            Await.sparingly("the first full backup", () -> lists(shell, "restorable from"));
            containers.jangadaOk(shell, "put", "greeting", "hello");
            containers.jangadaOk(shell, "put", "greeting", "mistake");
            Await.sparingly("the changes are backed up", () -> lists(shell, "to revision 3"));
        }
        assertThat(lists(maintenance, "to revision 3")).isTrue();
        kubernetes.kubectlOk(
                "delete",
                "-n",
                "continuous",
                "--wait=false",
                "sts/jangada",
                "cm/jangada-membership");
        kubelet.awaitPods(MEMBERS, 0);
        containers.loseVolume("data-jangada-0");

        helmOk(kubelet, "upgrade", backup, "restore.from=/backups/db,restore.toRevision=2");
        pod = kubelet.awaitPods(MEMBERS, 1).getFirst();
        Container init = kubelet.initContainer(pod, "restore");
        ExitResult restored = containers.exec(init, init.command());
        assertThat(restored.status()).as(restored.out()).isZero();
        try (TestProcess _ = containers.start(kubelet.container(pod))) {
            kubelet.await(pod, "readinessProbe");
            assertThat(containers.jangadaOk(shell, "get", "greeting"))
                    .isEqualTo("greeting\nhello\n");
        }

        containers.loseVolume("data-jangada-0");
        init = kubelet.initContainer(pod, "restore");
        assertThat(containers.exec(init, init.command()).out()).startsWith("not restoring");
        assertThat(containers.volume("data-jangada-0")).isEmptyDirectory();
    }

    private boolean lists(Container shell, String moment) {
        List<String> list = List.of("jangada", "backup", "list", "--from=/backups/db");
        return containers.exec(shell, list).out().contains(moment);
    }

    private void createSharedClaim(LocalKubelet kubelet) throws IOException {
        String claim =
                """
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: shared}
                spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}
                """;
        Path file = Files.writeString(folder.resolve("claim.yaml"), claim);
        kubernetes.kubectlOk("create", "-n", kubelet.namespace(), "-f", file.toString());
    }

    @Test
    void releaseOfTheEarlierChartUpgradesInPlace() throws IOException {
        LocalKubelet kubelet = namespace("earlier");
        ExitResult installed = helm("jangada", EARLIER_CHART, kubelet, "install", "replicas=3");
        assertThat(installed.status()).as(installed.out()).isZero();
        kubelet.awaitPods(MEMBERS, 3);
        assertThat(helm(kubelet, "upgrade", "replicas=1").out())
                .contains("while jangada-0 runs from an earlier chart");

        String uid = statefulSetUid(kubelet);
        helmOk(kubelet, "upgrade", "--reuse-values");
        assertThat(statefulSetUid(kubelet)).isEqualTo(uid);
        recordFounding(kubelet);
        assertThat(applyRendered(kubelet, "replicas=3").status()).isZero();
        assertThat(applyRendered(kubelet, "replicas=5").out())
                .contains("The StatefulSet \"jangada\" is invalid");
        assertThat(applyRendered(kubelet, "replicas=5,initialReplicas=3").status()).isZero();
        for (String change : List.of("tls.secretName=a", "clusterDomain=b")) {
            assertThat(helm(kubelet, "upgrade", change).out()).contains("cannot be changed");
        }
        kubernetes.kubectlOk("delete", "-n", "earlier", "statefulset/jangada");
        assertThat(helm(kubelet, "upgrade", "clusterDomain=b").out())
                .as("while the volumes remain")
                .contains("cannot be changed");
    }

    @Test
    void upgradeReplacesAllPodsOnlyBeforeTheClusterIsFounded() {
        LocalKubelet kubelet = namespace("corrected");
        helmOk(kubelet, "install", "clusterDomain=wrong.test");
        kubelet.awaitPods(MEMBERS, 3);
        String installed = statefulSetUid(kubelet);
        helmOk(kubelet, "upgrade", "clusterDomain=wrong.test");
        assertThat(statefulSetUid(kubelet)).as("with the same values").isEqualTo(installed);

        helmOk(kubelet, "upgrade", "clusterDomain=cluster.local");
        String corrected = statefulSetUid(kubelet);
        assertThat(corrected).isNotEqualTo(installed);

        recordFounding(kubelet);
        helmOk(kubelet, "upgrade", "image.tag=next");
        assertThat(statefulSetUid(kubelet)).as("once founded").isEqualTo(corrected);
    }

    private static String statefulSetUid(LocalKubelet kubelet) {
        return text(kubelet.get("statefulset/jangada"), "metadata.uid");
    }

    private static void recordFounding(LocalKubelet kubelet) {
        String patch = "--patch={\"data\": {\"founded\": \"true\"}}";
        kubernetes.kubectlOk("patch", "-n", kubelet.namespace(), "cm/jangada-membership", patch);
    }

    @Test
    @Tag("slow")
    void membersOfTheEarlierChartKeepTheirDataAndGrowByTwo() throws IOException {
        LocalKubelet kubelet = namespace("grown");
        ExitResult installed = helm("jangada", EARLIER_CHART, kubelet, "install", "replicas=3");
        assertThat(installed.status()).as(installed.out()).isZero();
        List<JsonObject> pods = kubelet.awaitPods(MEMBERS, 3);
        kubelet.publishServices();
        List<TestProcess> members = start(kubelet, pods);
        pods.forEach(pod -> kubelet.await(pod, "readinessProbe"));
        containers.jangadaOk(kubelet.container(pods.getFirst()), "put", "greeting", "hello");

        helmOk(kubelet, "upgrade", "replicas=3");
        for (JsonObject pod : pods.reversed()) {
            Await.sparingly(name(pod) + " is updated", () -> updatePod(kubelet, name(pod)));
        }
        pods = kubelet.awaitPods(MEMBERS, 3);
        for (int i = 2; i >= 0; i--) {
            members.get(i).signal("TERM");
            assertThat(members.get(i).awaitExit()).isZero();
            members.set(i, containers.start(kubelet.container(pods.get(i))));
            kubelet.await(pods.get(i), "readinessProbe");
        }
        helmOk(kubelet, "upgrade", "replicas=5");
        pods = kubelet.awaitPods(MEMBERS, 5);
        kubelet.publishServices();
        start(kubelet, pods.subList(3, 5));
        awaitVoters(members.getFirst(), 5);
        kubelet.await(pods.getLast(), "readinessProbe");
        assertThat(containers.jangadaOk(kubelet.container(pods.getLast()), "get", "greeting"))
                .isEqualTo("greeting\nhello\n");
    }

    /** Deletes a pod of the earlier chart, as a rollout would if pods reported their readiness. */
    private static boolean updatePod(LocalKubelet kubelet, String pod) {
        ExitResult found =
                kubernetes.kubectl("get", "-n", kubelet.namespace(), "pod", pod, "-ojson");
        boolean isUpdated = found.out().contains("--kubernetes-statefulset");
        if (found.status() == 0 && !isUpdated) {
            kubernetes.kubectl("delete", "--wait=false", "-n", kubelet.namespace(), "pod", pod);
        }
        return isUpdated;
    }

    /** Tries what a GitOps tool does, which renders the chart without access to the cluster. */
    private ExitResult applyRendered(LocalKubelet kubelet, String values) throws IOException {
        Path rendered = folder.resolve("rendered.yaml");
        Files.writeString(rendered, helmOk(kubelet, "template", values));
        return kubernetes.kubectl("apply", "--dry-run=server", "-f", rendered.toString());
    }

    /** The values that the other tests leave at their defaults. */
    @Test
    void kubernetesAcceptsOptionalValuesAndBudgetCoversOnlyMembers() {
        LocalKubelet kubelet = namespace("options");
        kubernetes.kubectlOk("create", "priorityclass", "storage", "--value=1000");
        helmOk(
                kubelet,
                "install",
                "replicas=5,antiAffinity.mode=preferred,priorityClassName=storage",
                "image.pullSecrets={registry},nodeSelector.disk=ssd,podAnnotations.team=a",
                "tolerations[0].operator=Exists,extraArgs={--log-format=json}",
                "javaOptions=-Xss1m,persistence.storageClass=fast,backup.storageClass=cheap",
                "backup.enabled=true,backup.reader=true,serviceAccount.annotations.role=backups",
                "continuousBackup.to=s3://bucket/a,continuousBackup.credentialsSecretName=aws",
                "continuousBackup.keySecretName=key,continuousBackup.fullInterval=1d",
                "commonLabels.team=a,podLabels.tier=b,livenessProbe.failureThreshold=9",
                "extraEnv[0].name=TZ,extraEnv[0].value=UTC",
                "extraVolumes[0].name=ca,extraVolumes[0].secret.secretName=ca",
                "extraVolumeMounts[0].name=ca,extraVolumeMounts[0].mountPath=/etc/ca",
                "restore.from=s3://bucket/b,restore.toTime=2030-01-31T12:00:00Z");
        assertThat(text(kubelet.get("sa/jangada"), "metadata.annotations.role"))
                .isEqualTo("backups");
        JsonObject member = kubelet.awaitPods(MEMBERS, 5).getFirst();
        assertThat(member.get("spec").toString())
                .contains("preferredDuringScheduling", "--log-format=json", "-Xss1m", "\"ssd\"");
        assertThat(objects(member, "spec.containers").toString())
                .contains("--backup-to=s3://bucket/a", "--backup-retention=168h", "\"aws\"");
        assertThat(objects(member, "spec.initContainers").toString())
                .contains("--from=s3://bucket/b", "--to-time=2030-01-31T12:00:00Z", "\"aws\"");
        kubelet.awaitPods("team=a,tier=b", 5);
        JsonObject server = objects(member, "spec.containers").getFirst();
        assertThat(text(server, "livenessProbe.failureThreshold")).isEqualTo("9");
        assertThat(text(server, "livenessProbe.terminationGracePeriodSeconds")).isEqualTo("10");
        assertThat(text(server, "startupProbe.terminationGracePeriodSeconds")).isEqualTo("10");
        for (JsonObject each : List.of(server, objects(member, "spec.initContainers").getFirst())) {
            assertThat(each.toString())
                    .contains("--backup-key-file=/etc/jangada/backup-key/backup.keys")
                    .contains("\"/etc/jangada/backup-key\"", "\"/etc/ca\"", "\"TZ\"");
        }
        JsonObject reader = kubelet.get("pod/jangada-backup-reader");
        assertThat(objects(kubelet.get("services"), "items"))
                .hasSize(2)
                .noneMatch(service -> LocalKubelet.selects(service, reader));
        Await.sparingly(
                "the budget keeps four of five members",
                () ->
                        kubelet.get("poddisruptionbudget/jangada")
                                .toString()
                                .matches(".*\"desiredHealthy\":4,.*\"expectedPods\":5,.*"));
    }

    private static void assertAliveButNotReady(LocalKubelet kubelet, JsonObject pod) {
        Await.sparingly("it is not ready", () -> !kubelet.passes(pod, "readinessProbe"));
        kubelet.await(pod, "startupProbe");
        kubelet.await(pod, "livenessProbe");
        assertThat(kubelet.passes(pod, "readinessProbe")).isFalse();
    }

    /** Creates the certificates and the Secrets as docs/operate/containers.md says. */
    private void createTlsSecrets(LocalKubelet kubelet) {
        String hosts =
                "jangada.%1$s.svc,jangada.%1$s.svc.cluster.local,*.jangada-members.%1$s.svc.cluster.local"
                        .formatted(kubelet.namespace());
        ExitResult created =
                TestProcess.run(
                        folder,
                        List.of(
                                JangadaCommand.launcher().toString(),
                                "certificates",
                                folder.resolve("certs").toString(),
                                "--member=" + hosts,
                                "--client=root"));
        assertThat(created.status()).as(created.out()).isZero();
        createTlsSecret(kubelet, "members", "jangada." + kubelet.namespace() + ".svc");
        createTlsSecret(kubelet, "root", "root");
    }

    private void createTlsSecret(LocalKubelet kubelet, String secret, String subject) {
        createSecret(
                kubelet,
                secret,
                "--from-file=ca.crt=" + folder.resolve("certs/ca.crt"),
                "--from-file=tls.crt=" + folder.resolve("certs/" + subject + ".crt"),
                "--from-file=tls.key=" + folder.resolve("certs/" + subject + ".key"));
    }

    private static void createSecret(LocalKubelet kubelet, String name, String... sources) {
        Stream<String> create =
                Stream.of("create", "secret", "generic", name, "-n", kubelet.namespace());
        kubernetes.kubectlOk(Stream.concat(create, Stream.of(sources)).toArray(String[]::new));
    }

    /** Whether a port responds to an HTTP/2 request with the certificate of a subject, if any. */
    private boolean connects(JsonObject pod, int port, String... subject) {
        List<String> curl = new ArrayList<>(List.of("curl", "-sS", "--noproxy", "*", "--http2"));
        curl.addAll(List.of("--cacert", folder.resolve("certs/ca.crt").toString()));
        for (String each : subject) {
            curl.addAll(List.of("--cert", folder.resolve("certs/" + each + ".crt").toString()));
            curl.addAll(List.of("--key", folder.resolve("certs/" + each + ".key").toString()));
        }
        curl.addAll(List.of("--connect-to", "::" + containers.endpoint(name(pod), port)));
        curl.add("https://jangada." + text(pod, "metadata.namespace") + ".svc/version");
        return TestProcess.run(folder, curl).status() == 0;
    }

    /** Starts a job from the CronJob, and checks that no Service sends clients to its pod. */
    private static Container backupJob(LocalKubelet kubelet) throws IOException {
        String cronJob = name(objects(kubelet.get("cronjobs"), "items").getFirst());
        kubernetes.kubectlOk(
                "create", "job", "now", "-n", kubelet.namespace(), "--from=cronjob/" + cronJob);
        JsonObject pod = kubelet.awaitPods("job-name=now", 1).getFirst();
        assertThat(objects(kubelet.get("services"), "items"))
                .noneMatch(service -> LocalKubelet.selects(service, pod));
        return kubelet.container(pod);
    }

    private Path backUpSingleMemberWithPassword() throws IOException {
        LocalKubelet kubelet = namespace("single");
        createSecret(
                kubelet, "root", "--from-literal=username=root", "--from-literal=password=secret");
        ExitResult installed =
                helm(
                        "single",
                        CHART,
                        kubelet,
                        "install",
                        "replicas=1,backup.enabled=true,backup.passwordSecretName=root");
        assertThat(installed.status()).as(installed.out()).isZero();
        JsonObject pod = kubelet.awaitPods(MEMBERS, 1).getFirst();
        kubelet.publishServices();
        Container member = kubelet.container(pod);
        try (TestProcess _ = containers.start(member)) {
            kubelet.await(pod, "readinessProbe");
            containers.jangadaOk(member, "put", "greeting", "hello");
            containers.jangadaOk(member, "user", "add", "root:secret");
            containers.jangadaOk(member, "auth", "enable");
            Container job = backupJob(kubelet);
            ExitResult saved = containers.exec(job, job.command());
            assertThat(saved.status()).as(saved.out()).isZero();
        }
        Path backups = containers.volume("single-jangada-backup");
        return backups.resolve(files(backups).getFirst());
    }

    private void restore(LocalKubelet kubelet, List<JsonObject> pods, Path backup)
            throws IOException {
        Path truncated = folder.resolve("truncated.db");
        byte[] bytes = Files.readAllBytes(backup);
        Files.write(truncated, Arrays.copyOf(bytes, bytes.length / 2));
        for (JsonObject pod : pods) {
            Container init = kubelet.initContainer(pod, "restore");
            TestProcess waiting = containers.start(init);
            waiting.awaitLine("waiting for a backup");
            if (pod.equals(pods.getFirst())) {
                assertThat(containers.exec(init, List.of(RESTORE), truncated).status()).isOne();
                assertThat(containers.volume("data-" + name(pod))).isEmptyDirectory();
            }
            assertThat(waiting.isAlive()).isTrue();
            ExitResult restored = containers.exec(init, List.of(RESTORE), backup);
            assertThat(restored.status()).as(restored.out()).isZero();
            assertThat(waiting.awaitExit()).isZero();

            assertThat(containers.exec(init, List.of(RESTORE), backup).out())
                    .contains("a restore never replaces data");
            assertThat(containers.exec(init, init.command()))
                    .as("the init container at a restart")
                    .isEqualTo(new ExitResult("", 0));
        }
    }

    /** Waits until the log of a member that has run from the start shows so many voters. */
    private static void awaitVoters(TestProcess member, int count) {
        Pattern voters = Pattern.compile("voters: [^;,\\n]+(, [^;,\\n]+){" + (count - 1) + "}");
        Await.sparingly(count + " voters", () -> voters.matcher(member.log()).find());
    }

    private List<TestProcess> start(LocalKubelet kubelet, List<JsonObject> pods)
            throws IOException {
        List<TestProcess> started = new ArrayList<>();
        for (JsonObject pod : pods) {
            started.add(containers.start(kubelet.container(pod)));
        }
        return started;
    }

    /** The revision of the pod template, whose change restarts the pods. */
    private static String revision(LocalKubelet kubelet) {
        return text(kubelet.get("statefulset/jangada"), "status.updateRevision");
    }

    private static List<String> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> directory.relativize(file).toString()).sorted().toList();
        }
    }

    private LocalKubelet namespace(String name) {
        kubernetes.kubectlOk("create", "namespace", name);
        kubernetes.kubectlOk(
                "label", "namespace", name, "pod-security.kubernetes.io/enforce=restricted");
        Await.sparingly(
                "the namespace has its service account",
                () -> kubernetes.kubectl("get", "-n", name, "sa/default").status() == 0);
        String server = "--output=jsonpath={.clusters[0].cluster.server}";
        URI api = URI.create(kubernetes.kubectlOk("config", "view", server));
        return new LocalKubelet(kubernetes, api, CERTIFICATES.file("ca.crt"), name, containers);
    }

    private String helmOk(LocalKubelet kubelet, String command, String... values) {
        ExitResult run = helm(kubelet, command, values);
        assertThat(run.status()).as(run.out()).isZero();
        assertThat(run.out()).doesNotContainIgnoringCase("warning");
        return run.out();
    }

    private ExitResult helm(LocalKubelet kubelet, String command, String... values) {
        return helm("jangada", CHART, kubelet, command, values);
    }

    private ExitResult helm(
            String release, String chart, LocalKubelet kubelet, String command, String... values) {
        List<String> helm = new ArrayList<>(List.of("helm", command, release, chart, IMAGE));
        helm.add("--namespace=" + kubelet.namespace());
        helm.add("--kubeconfig=" + controlPlaneFolder.resolve("config"));
        Stream.of(values).forEach(each -> helm.add(each.startsWith("--") ? each : "--set=" + each));
        return TestProcess.run(folder, helm);
    }
}
