package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.testing.tls.TestCertificates;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A Kubernetes control plane without nodes: the API server, which stores everything in etcd, and
 * the controller manager. Both exit when this JVM does.
 */
public final class KubernetesControlPlane implements AutoCloseable {
    /**
     * Kills the program when the shell's input ends. Killing only the shell would leave the program
     * running.
     */
    private static final String SCRIPT = "\"$@\" & cat >/dev/null; kill -KILL $!; wait";

    /** The API server takes minutes to start on a loaded machine. */
    static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    /** Those that the tests rely on. Each further one watches and caches its resources. */
    private static final String CONTROLLERS =
            "deployment,replicaset,statefulset,job,disruption,serviceaccount,namespace,garbagecollector";

    private final Path folder;
    private final TestCertificates certificates;
    private final int port = FreePorts.free(1).getFirst();
    private final List<TestProcess> programs = new ArrayList<>();

    /**
     * @param folder the directory for its configuration and logs
     * @param certificates the certificates of {@code root}, the client of the members, and of
     *     {@code db}, the server on this machine
     */
    public KubernetesControlPlane(Path folder, TestCertificates certificates) {
        this.folder = folder;
        this.certificates = certificates;
    }

    /** Starts the control plane on an empty or existing store, and waits until it is ready. */
    public void start(List<String> endpoints, String apiServerFlag) throws IOException {
        startApiServer(endpoints, apiServerFlag);
        run(
                "kube-controller-manager",
                "--kubeconfig=" + folder.resolve("config"),
                "--controllers=" + CONTROLLERS,
                "--leader-elect=false",
                "--secure-port=0");
    }

    /** Starts only the API server, with one more flag, and waits until it is ready. */
    void startApiServer(List<String> endpoints, String flag) throws IOException {
        Files.writeString(folder.resolve("tokens.csv"), "secret,admin,1,system:masters\n");
        Files.writeString(folder.resolve("config"), configuration());
        run(
                "kube-apiserver",
                "--etcd-servers=https://" + String.join(",https://", endpoints),
                "--etcd-cafile=" + certificates.file("ca.crt"),
                "--etcd-certfile=" + certificates.file("root.crt"),
                "--etcd-keyfile=" + certificates.file("root.key"),
                flag,
                "--bind-address=127.0.0.1",
                "--secure-port=" + port,
                "--tls-cert-file=" + certificates.file("db.crt"),
                "--tls-private-key-file=" + certificates.file("db.key"),
                "--token-auth-file=" + folder.resolve("tokens.csv"),
                "--authorization-mode=RBAC",
                "--service-account-issuer=https://kubernetes.default.svc",
                "--service-account-key-file=" + certificates.file("db.crt"),
                "--service-account-signing-key-file=" + certificates.file("db.key"),
                "--service-cluster-ip-range=10.0.0.0/24");
        assertThat(Await.within(START_TIMEOUT, Await.spaced(this::isReady)))
                .as(() -> "Kubernetes is ready; it printed last:\n" + programs.getFirst().logTail())
                .isTrue();
    }

    private boolean isReady() {
        return kubectl("get", "--raw=/readyz").equals(new ExitResult("ok", 0));
    }

    private String configuration() {
        return """
        apiVersion: v1
        kind: Config
        current-context: it
        contexts: [{name: it, context: {cluster: it, user: admin}}]
        clusters: [{name: it, cluster: {server: "https://127.0.0.1:%d", certificate-authority: "%s"}}]
        users: [{name: admin, user: {token: secret}}]
        """
                .formatted(port, certificates.file("ca.crt"));
    }

    private void run(String... command) {
        programs.add(launch(folder.resolve(command[0] + ".log"), List.of(command)));
    }

    /** Starts a program of the control plane, which ends when its input is closed. */
    static TestProcess launch(Path log, List<String> command) {
        // These programs allocate much while they start, so let them collect garbage less often.
        List<String> all = new ArrayList<>(List.of("env", "GOGC=300", "sh", "-c", SCRIPT, "sh"));
        all.addAll(command);
        return TestProcess.start(log, all);
    }

    /** Runs kubectl. */
    public ExitResult kubectl(String... arguments) {
        return TestProcess.run(folder, command(arguments));
    }

    /** Runs kubectl, asserts success and returns its output. */
    public String kubectlOk(String... arguments) {
        ExitResult run = kubectl(arguments);
        assertThat(run.status()).as("%s%n%s", List.of(arguments), run.out()).isZero();
        return run.out();
    }

    /** Starts kubectl in the background. */
    TestProcess startKubectl(String log, String... arguments) {
        return TestProcess.start(folder.resolve(log), command(arguments));
    }

    private List<String> command(String... arguments) {
        List<String> command =
                new ArrayList<>(List.of("kubectl", "--kubeconfig=" + folder.resolve("config")));
        command.addAll(List.of(arguments));
        return command;
    }

    @Override
    public void close() {
        programs.forEach(TestProcess::closeInput);
        programs.forEach(TestProcess::awaitExit);
    }
}
