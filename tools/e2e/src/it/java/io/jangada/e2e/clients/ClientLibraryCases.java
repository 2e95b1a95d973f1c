package io.jangada.e2e.clients;

import static io.jangada.e2e.clients.ClientsIT.CLUSTER;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs third-party etcd clients against the cluster. The programs in {@code src/it/clients} also
 * pass against a real etcd. The tests download their dependencies.
 */
abstract class ClientLibraryCases {
    private static final Path CLIENTS = Path.of("src", "it", "clients").toAbsolutePath();
    private static final String SUCCESS_LINE = "all is as it should be";

    /** Debian's interpreter, the only one that sees Debian's Python modules. */
    private static final String PYTHON = "/usr/bin/python3";

    @TempDir private Path folder;

    private static List<String> urls() {
        return CLUSTER.endpoints().stream().map("http://"::concat).toList();
    }

    private void assertPasses(List<String> command, List<String> arguments) {
        List<String> whole = new ArrayList<>(command);
        whole.addAll(arguments);
        ExitResult run = TestProcess.run(folder, whole);
        assertThat(run.out()).contains(SUCCESS_LINE);
        assertThat(run.status()).isZero();
    }

    /**
     * Runs a setup command. If it fails, the test is skipped, unless {@code JANGADA_REQUIRE_TOOLS}
     * is set.
     */
    private void fetch(String... command) {
        ExitResult run = TestProcess.run(folder, List.of(command));
        Tools.require(run.status() == 0, String.join(" ", command) + ": " + run.out());
    }

    @Test
    void jetcdClientPasses() {
        fetch("sh", "-c", "command -v mvn");
        Path libraries = folder.resolve("jetcd");
        fetch(
                "env",
                "MAVEN_OPTS=-XX:TieredStopAtLevel=1",
                "mvn",
                "--batch-mode",
                "--quiet",
                "--file",
                CLIENTS.resolve("jetcd/pom.xml").toString(),
                "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies",
                "-DincludeScope=runtime",
                "-DoutputDirectory=" + libraries);
        List<String> free =
                FreePorts.free(3).stream().map(port -> "http://127.0.0.1:" + port).toList();
        try (TestProcess unready = startWithoutQuorum(free.get(0), free.get(1), free.get(2))) {
            unready.awaitLine("not ready to serve");
            assertPasses(
                    List.of(
                            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-Dunready=" + free.getFirst(),
                            "--class-path",
                            libraries + "/*",
                            CLIENTS.resolve("jetcd/JetcdClient.java").toString()),
                    urls());
        }
    }

    private TestProcess startWithoutQuorum(String client, String peer, String absentPeer) {
        List<String> command = new ArrayList<>(JangadaCommand.server());
        command.addAll(
                List.of(
                        "--data-dir=" + folder.resolve("unready"),
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=default=" + peer + ",absent=" + absentPeer));
        return TestProcess.start(folder.resolve("unready.log"), command);
    }

    @Test
    void nodeEtcd3ClientPasses() {
        fetch("sh", "-c", "command -v npm && command -v node");
        String there = folder.toString();
        fetch("npm", "install", "--no-audit", "--no-fund", "--prefix", there, "etcd3@1.1.2");
        assertPasses(List.of("node", CLIENTS.resolve("node_etcd3.js").toString(), there), urls());
    }

    @Test
    void pythonEtcd3ClientPasses() {
        fetch(PYTHON, "-c", "import etcd3");
        String[] endpoint = CLUSTER.endpoint(1).split(":", -1);
        assertPasses(
                List.of(PYTHON, CLIENTS.resolve("python3_etcd3.py").toString()),
                List.of(endpoint[0], endpoint[1], Integer.toString(EndToEndCluster.MEMBERS)));
    }
}
