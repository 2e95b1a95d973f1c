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
        Files.delete(sandbox.tree().resolve("library/raft/src/test/java/RaftLogTest.java"));
        addModule("library/raft", "");
        addModule("library/node", "<artifactId>raft</artifactId>");
        addModule("server/server", "${skip.adapters}\n<artifactId>node</artifactId>");
        sandbox.write("library/node/src/test/java/Pages.java", "Path.of(\"../../docs/a.md\")");
        mavenFailsTheTestsOf("none");
        assertThat(testedModules()).containsExactly("node", "raft", "server");
    }

    @ParameterizedTest
    @CsvSource({
        "README.md, ''",
        "docs/a.md, node",
        "library/raft/DESIGN.md, raft",
        "library/raft/src/test/java/Helper.java, raft",
        "library/raft/src/main/java/Main.java, node raft server",
        "library/node/src/main/resources/new.txt, node server",
        "tools/testing/src/test/java/Await.java, node raft server"
    })
    void testsTheModulesThatAChangeReaches(String file, String expected) throws Exception {
        sandbox.write(file, "changed");

        assertThat(String.join(" ", testedModules())).isEqualTo(expected);
    }

    @Test
    void testsAModuleAgainUntilItPasses() throws Exception {
        sandbox.write("library/raft/src/main/java/Main.java", "changed");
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
        Path raftClass = sandbox.write("library/raft/target/Main.class", "");
        Path nodeClass = sandbox.write("library/node/target/Main.class", "");
        Files.delete(sandbox.tree().resolve("library/node/src/main/java/Main.java"));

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
        sandbox.write("library/node/src/main/java/A b.java", "new");

        for (int run = 0; run < 2; run++) {
            assertThat(sandbox.run("check", "--only", "format").out().lines())
                    .filteredOn(line -> line.endsWith(".java"))
                    .containsExactly("format    | library/node/src/main/java/A b.java");
        }
    }

    private void mavenFailsTheTestsOf(String module) throws Exception {
        fakeMavenTests(
                """
                for folder in library/raft library/node server/server; do
                  module=${folder#*/}
                  [[ $* == *io/jangada/$module/* ]] || continue
                  failures=0; [[ $module != %s ]] || failures=1
                  d=$folder/$reports; mkdir -p $d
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
