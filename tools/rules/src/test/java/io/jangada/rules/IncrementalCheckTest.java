package io.jangada.rules;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * What {@code ./check} skips after a pass. The module server depends on node, and node on raft. A
 * test of node reads the folder docs.
 */
@Tag("long")
final class IncrementalCheckTest extends CheckScriptTestBase {
    private static final Pattern TESTED = Pattern.compile("(\\w+) +\\d+ test classes");

    @BeforeEach
    void passOnce() throws Exception {
        Files.delete(sandbox.tree().resolve("raft/src/test/java/RaftLogTest.java"));
        addModule("raft", "");
        addModule("node", "<artifactId>raft</artifactId>");
        addModule("server", "${skip.adapters}\n<artifactId>node</artifactId>");
        sandbox.write("node/src/test/java/Pages.java", "Path.of(\"../docs/a.md\")");
        mavenFailsTheTestsOf("none");
        assertThat(testedModules()).containsExactly("node", "raft", "server");
    }

    @ParameterizedTest
    @CsvSource({
        "README.md, ''",
        "docs/a.md, node",
        "raft/DESIGN.md, raft",
        "raft/src/test/java/Helper.java, raft",
        "raft/src/main/java/Main.java, node raft server",
        "node/src/main/resources/new.txt, node server",
        "testing/src/test/java/Await.java, node raft server"
    })
    void testsTheModulesThatAChangeReaches(String file, String expected) throws Exception {
        sandbox.write(file, "changed");

        assertThat(String.join(" ", testedModules())).isEqualTo(expected);
    }

    @Test
    void testsAModuleAgainUntilItPasses() throws Exception {
        sandbox.write("raft/src/main/java/Main.java", "changed");
        mavenFailsTheTestsOf("node");
        assertThat(testedModules()).containsExactly("node", "raft", "server");
        assertThat(testedModules()).containsExactly("node");
    }

    @Test
    void skipsNothingInContinuousIntegrationOrOnRequestOrWithOtherTools() throws Exception {
        assertThat(testedModules("--again")).hasSize(3);
        assertThat(testedModules("--long")).hasSize(3);
        Files.delete(sandbox.bin().resolve("weed"));
        assertThat(testedModules()).hasSize(3);
        sandbox.environment().put("CI", "true");
        assertThat(testedModules()).hasSize(3);
    }

    @Test
    void cleansOnlyChangedModulesAndThoseThatWereCompiledWithFewerChecks() throws Exception {
        Path raftClass = sandbox.write("raft/target/Main.class", "");
        Path nodeClass = sandbox.write("node/target/Main.class", "");
        Files.delete(sandbox.tree().resolve("node/src/main/java/Main.java"));

        sandbox.run("check", "--only", "build");
        assertThat(raftClass).exists();
        assertThat(nodeClass).doesNotExist();

        sandbox.run("check", "--only", "lint");
        assertThat(raftClass).doesNotExist();
    }

    @Test
    void formatsOnlyTheFilesThatHaveNotPassed() throws Exception {
        assertThat(sandbox.run("check", "--only", "format").exit()).isZero();
        ScriptSandbox.script(
                folder.resolve("jvm/jdk/bin/java"), "list=${!#}; cat \"${list#@}\"; exit 1");
        sandbox.write("node/src/main/java/A b.java", "new");

        for (int run = 0; run < 2; run++) {
            assertThat(sandbox.run("check", "--only", "format").out().lines())
                    .filteredOn(line -> line.endsWith(".java"))
                    .containsExactly("format    | node/src/main/java/A b.java");
        }
    }

    private void mavenFailsTheTestsOf(String module) throws Exception {
        fakeMavenTests(
                """
                for module in raft node server; do
                  [[ $* == *io/jangada/$module/* ]] || continue
                  failures=0; [[ $module != %s ]] || failures=1
                  d=$module/$reports; mkdir -p $d
                  echo "<testsuite tests=\\"1\\" failures=\\"$failures\\">" >$d/TEST-a.MainTest.xml
                done
                """
                        .formatted(module));
    }

    private List<String> testedModules(String... options) throws Exception {
        String[] arguments = ("--only build " + String.join(" ", options)).split(" ");
        String out = sandbox.run("check", arguments).out();
        assertThat(out).doesNotContain("did not run");
        return TESTED.matcher(out).results().map(module -> module.group(1)).sorted().toList();
    }
}
