package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.manual.ManualPage;
import io.jangada.e2e.manual.ManualPage.Step;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.RootShell;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The node {@code a} of docs/start/kubeadm.md, under a folder and on loopback. The real kubeadm
 * writes its certificates and manifests. In place of a kubelet, the test starts each manifest's
 * flags as a process.
 */
final class KubeadmNode implements AutoCloseable {
    private static final Pattern FLAG = Pattern.compile("(?m)^ +- (--.*)");

    /** The certificates also name the loopback address that stands for the node's. */
    private static final String CONFIGURATION =
            """
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: InitConfiguration
            localAPIEndpoint: {advertiseAddress: 10.0.0.1}
            nodeRegistration: {name: a, criSocket: "unix:///none.sock"}
            ---
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: ClusterConfiguration
            kubernetesVersion: VERSION
            apiServer: {certSANs: [127.0.0.1]}
            etcd: {local: {serverCertSANs: [127.0.1.1], peerCertSANs: [127.0.1.1]}}
            """;

    /** The page, with this node's paths and ports, and without the other nodes. */
    final ManualPage page;

    private final Path folder;
    private final List<TestProcess> programs = new ArrayList<>();

    KubeadmNode(Path folder) throws IOException {
        Tools.require("etcd");
        Tools.assume("kubeadm");
        Tools.assume("kube-apiserver");
        this.folder = folder;
        runKubeadm();
        Files.writeString(
                folder.resolve("tokens.csv"), ApiServer.TOKEN + ",admin,1,system:masters\n");
        page = new ManualPage("docs/start/kubeadm.md", folder);
        page.replace("/etc/kubernetes", folder + "/etc/kubernetes");
        page.replace("/var/lib/", folder + "/var/lib/");
        page.replace("IP=10.0.0.", "IP=127.0.1.");
        page.replace("//10.0.0.", "//127.0.1.");
        for (int port : List.of(2379, 2380, 2381, 2479, 2480, 2481)) {
            page.replace(Integer.toString(port), Integer.toString(FreePorts.free()));
        }
        page.replace(",https://10.0.0.2:2379,https://10.0.0.3:2379", "");
        page.replace(",https://10.0.0.2:2479,https://10.0.0.3:2479", "");
        page.replace(",b=https://10.0.0.2:2480,c=https://10.0.0.3:2480", "");
        for (String pod : List.of("etcd", "kube-apiserver", "kube-controller-manager")) {
            Files.writeString(manifest(pod), page.substitute(Files.readString(manifest(pod))));
        }
        page.steps("Prepare each node").forEach(page::run);
    }

    private void runKubeadm() throws IOException {
        try (RootShell shell = RootShell.open(folder, ":")) {
            shell.runIfAllowed("chroot / true");
            String version = shell.run("kubeadm version -o short").strip();
            Files.writeString(
                    folder.resolve("kubeadm.yaml"), CONFIGURATION.replace("VERSION", version));
            for (String phase : List.of("certs all", "etcd local", "control-plane all")) {
                shell.run(
                        "kubeadm init phase %s --rootfs %s --config /kubeadm.yaml"
                                .formatted(phase, folder));
            }
        }
    }

    Path manifest(String pod) {
        return folder.resolve("etc/kubernetes/manifests/" + pod + ".yaml");
    }

    TestProcess startEtcd() throws IOException {
        List<String> flags = flags("etcd");
        // etcd 3.4 lacks these.
        flags.removeIf(flag -> flag.matches("--(feature-gates|watch-progress-notify-interval)=.*"));
        TestProcess etcd = launch("etcd", flags);
        etcd.awaitLine("ready to serve client requests");
        return etcd;
    }

    /** Writes the pod, starts its member, and waits until that equals etcd. */
    TestProcess startStandby() throws IOException {
        List<Step> steps = page.steps("Start the standby");
        page.run(steps.get(0));
        TestProcess standby = startJangada();
        standby.awaitLine("ready to serve client requests");
        page.repeat(steps.get(1));
        page.run(steps.get(2));
        return standby;
    }

    /** Starts a member with exactly the flags of its pod. */
    TestProcess startJangada() throws IOException {
        List<String> command = new ArrayList<>(JangadaCommand.server());
        command.addAll(flags("jangada"));
        programs.add(TestProcess.start(newLog("jangada"), command));
        return programs.getLast();
    }

    /** Starts an API server on a port of its own, and waits until it is ready. */
    ApiServer startApiServer() throws IOException {
        int port = FreePorts.free();
        List<String> flags =
                flags(
                        "kube-apiserver",
                        "--bind-address=127.0.0.1",
                        "--secure-port=" + port,
                        "--token-auth-file=" + folder.resolve("tokens.csv"));
        var server =
                new ApiServer(
                        launch("kube-apiserver", flags),
                        port,
                        folder.resolve("etc/kubernetes/pki/ca.crt"));
        server.awaitReady();
        return server;
    }

    /** Starts the controller manager, which logs each start and each list of a watch. */
    TestProcess startControllerManager(ApiServer server) throws IOException {
        Files.writeString(
                folder.resolve("etc/kubernetes/controller-manager.conf"), server.kubeconfig());
        return launch(
                "kube-controller-manager",
                flags(
                        "kube-controller-manager",
                        "--controllers=deployment,replicaset,serviceaccount,namespace",
                        "--use-service-account-credentials=false",
                        "--secure-port=0",
                        "--vmodule=reflector=3"));
    }

    static void stop(TestProcess program) {
        program.closeInput();
        program.awaitExit();
    }

    /** Returns the last lines that each program has printed. */
    String logTails() {
        return String.join("\n\n", programs.stream().map(TestProcess::logTail).toList());
    }

    /** Returns the flags of a manifest, in which {@code changes} replace those of their names. */
    private List<String> flags(String pod, String... changes) throws IOException {
        List<String> flags = new ArrayList<>();
        FLAG.matcher(Files.readString(manifest(pod)))
                .results()
                .forEach(flag -> flags.add(flag.group(1)));
        assertThat(flags).as("the flags of %s", pod).isNotEmpty();
        for (String change : changes) {
            flags.removeIf(flag -> flag.startsWith(change.substring(0, change.indexOf('=') + 1)));
            flags.add(change);
        }
        return flags;
    }

    private TestProcess launch(String program, List<String> flags) {
        List<String> command = Stream.concat(Stream.of(program), flags.stream()).toList();
        programs.add(KubernetesControlPlane.launch(newLog(program), command));
        return programs.getLast();
    }

    private Path newLog(String program) {
        return folder.resolve(programs.size() + "-" + program + ".log");
    }

    @Override
    public void close() {
        programs.reversed().forEach(KubeadmNode::stop);
        page.close();
    }
}
