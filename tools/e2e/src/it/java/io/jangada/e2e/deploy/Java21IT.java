package io.jangada.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The client, the store and the simulator run on the JDK 21 in {@code JANGADA_JAVA21_HOME}. The
 * tutorial's project covers an embedded member on that JDK.
 */
@Tag("long")
final class Java21IT {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final String JAVA_21 = System.getenv().getOrDefault("JANGADA_JAVA21_HOME", "");

    @RegisterExtension static final EndToEndCluster CLUSTER = EndToEndCluster.single();

    @TempDir private Path folder;

    @BeforeAll
    static void requireJava21() throws IOException {
        Tools.require(!JAVA_21.isEmpty(), "JANGADA_JAVA21_HOME is not set");
        assertThat(Files.readString(Path.of(JAVA_21, "release"))).contains("JAVA_VERSION=\"21");
    }

    @Test
    void clientUsesKeysWatchesLeasesLocksAndElections() {
        assertThat(run(JAVA_21, "examples", "client", CLUSTER.endpoint(0))).isNotEmpty();
    }

    /** The workload drives raft, node, kv and database. */
    @Test
    void seedGivesTheSameRunAsOnJava25() {
        String[] arguments = {"sim", "--seed", "7", "--workload", "database", "--trace"};

        List<String> trace = run(JAVA_21, "simtools", arguments).lines().toList();
        List<String> expected =
                run(System.getProperty("java.home"), "simtools", arguments).lines().toList();

        assertThat(trace).hasSizeGreaterThan(1000);
        assertThat(trace).isEqualTo(expected);
    }

    private String run(String javaHome, String module, String... arguments) {
        Path target =
                ROOT.resolve(module.equals("examples") ? module : "tools/" + module)
                        .resolve("target");
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(javaHome, "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                target.resolve("classes") + File.pathSeparator + target + "/lib/*",
                                "io.jangada." + module + ".Main"));
        command.addAll(List.of(arguments));
        ExitResult result = TestProcess.run(folder, command);
        assertThat(result.status()).as(result.out()).isZero();
        return result.out();
    }
}
