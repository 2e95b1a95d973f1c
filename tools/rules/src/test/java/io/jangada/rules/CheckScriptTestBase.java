package io.jangada.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.rules.ScriptSandbox.Run;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A copy of {@code ./check} in a sandbox, with one module and a fake Maven that writes the reports
 * that each test needs.
 */
abstract class CheckScriptTestBase {
    private static final List<String> TOOLS =
            List.of(
                    "awk",
                    "dirname",
                    "bash",
                    "cat",
                    "chmod",
                    "cksum",
                    "cp",
                    "find",
                    "git",
                    "grep",
                    "mkdir",
                    "mktemp",
                    "nice",
                    "readlink",
                    "rm",
                    "sed",
                    "sleep",
                    "sort",
                    "touch",
                    "tr",
                    "xargs",
                    "wc");

    @TempDir Path folder;
    ScriptSandbox sandbox;

    @BeforeEach
    void createCloneWithOneModule() throws Exception {
        sandbox = new ScriptSandbox(folder, TOOLS);
        sandbox.jdk("jvm/jdk", "25");
        for (String file :
                List.of(
                        "check",
                        "tools/checks/changes.sh",
                        "tools/checks/maven.sh",
                        "tools/checks/parts.sh",
                        "tools/checks/reports.sh",
                        "tools/build-clone.sh",
                        "jangada",
                        ".ci/run",
                        ".gitignore")) {
            sandbox.copy(file);
        }
        sandbox.write("pom.xml", "<googlejavaformat.version>2.0.0</googlejavaformat.version>");
        sandbox.write("library/raft/pom.xml", "<project/>");
        sandbox.write(
                "library/raft/src/test/java/RaftLogTest.java",
                "class RaftLogTest {\n    @Test\n    void a() {}\n}\n");
        sandbox.write("target/formatter-2.0.0/complete", "");
        git("init", "-q");
        git("add", ".");
        for (String tool :
                List.of(
                        "etcd",
                        "etcdctl",
                        "strace",
                        "faketime",
                        "xfs_io",
                        "nft",
                        "ip",
                        "curl",
                        "patroni",
                        "npm",
                        "shellcheck",
                        "actionlint",
                        "flake8",
                        "mypy",
                        "kube-apiserver",
                        "kubectl",
                        "weed")) {
            sandbox.command(tool, "");
        }
        sandbox.command("uname", "echo Darwin arm64");
        fakeMavenReports("tests=\"7\" errors=\"0\" skipped=\"2\" failures=\"0\"");
    }

    static void assertFails(Run run, String... expected) {
        assertThat(run.exit()).as(run.toString()).isEqualTo(1);
        assertThat(run.out()).contains(expected);
    }

    void fakeMavenReports(String counts) throws IOException {
        fakeMavenTests(
                "echo '<testsuite time=\"0.1\" %s>' >library/raft/$reports/TEST-io.jangada.RaftLogTest.xml"
                        .formatted(counts));
    }

    /** Runs {@code body} for tests only. Its variable {@code reports} names a module's reports. */
    void fakeMavenTests(String body) throws IOException {
        sandbox.maven(
                """
                [[ $* =~ -Dtest.reports=([a-z2-]+) ]] || exit 0
                reports=target/${BASH_REMATCH[1]}
                mkdir -p library/raft/$reports
                """
                        + body);
    }

    /** Adds a module with one source file and one test. Its pom consists of {@code pom}. */
    void addModule(String name, String pom) throws IOException {
        sandbox.write(name + "/pom.xml", pom);
        sandbox.write(name + "/src/main/java/Main.java", "class Main {}");
        sandbox.write(name + "/src/test/java/MainTest.java", "class MainTest {\n    @Test\n}\n");
    }

    void git(String... arguments) throws Exception {
        Run run =
                ScriptSandbox.awaitResult(
                        sandbox.start(sandbox.bin().resolve("git"), sandbox.tree(), arguments));
        assertThat(run.exit()).as(run.toString()).isZero();
    }
}
