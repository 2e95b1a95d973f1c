package io.jangada.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.rules.ScriptSandbox.Run;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The parts of {@code ./check}, and what it reports. */
@Tag("long")
final class CheckScriptTest extends CheckScriptTestBase {
    @Test
    void lastLineSummarisesTestCounts() throws Exception {
        Run run = sandbox.run("check");
        assertThat(run.exit()).as(run.toString()).isZero();
        assertThat(run.out())
                .endsWith("\n5 passed, 0 failed, 2 skipped\n")
                .contains("== format: ok", "== cores: 5 passed, 2 skipped");
        assertThat(run.out())
                .contains("raft         1 test classes")
                .doesNotContain("FAILED", "SKIP");
    }

    @Test
    void reportsAPartWithoutItsToolAsSkipped() throws Exception {
        Files.delete(sandbox.bin().resolve("shellcheck"));

        assertThat(sandbox.run("check", "--only", "browser", "--only", "scripts").out())
                .contains("== browser: skipped", "== scripts: skipped")
                .endsWith("\n0 passed, 0 failed, 2 skipped\n");
    }

    @Test
    void checksTheFilesOfASourceArchive() throws Exception {
        Files.move(sandbox.tree().resolve(".git"), folder.resolve("history"));
        ScriptSandbox.script(
                folder.resolve("jvm/jdk/bin/java"), "list=${!#}; cat ${list#@}; exit 1");
        sandbox.command("shellcheck", "echo \"$# scripts\"; exit 1");

        assertFails(
                sandbox.run("check", "--only", "format", "--only", "scripts"),
                "library/raft/src/test/java/RaftLogTest.java",
                "8 scripts",
                "FAILED: scripts format");
    }

    @Test
    void failsIfItFindsNothingToFormat() throws Exception {
        Files.delete(sandbox.tree().resolve("library/raft/src/test/java/RaftLogTest.java"));

        assertFails(sandbox.run("check", "--only", "format"), "found no Java file");
    }

    @Test
    void hidesTheLintersClassesFromTheCompiledCode() throws Exception {
        Path jar = Path.of(Test.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        sandbox.write("target/Probe.java", "class Probe { org.junit.jupiter.api.Test field; }");
        sandbox.maven(
                """
                case $* in
                  *-Plinter*) mkdir target/linter && cp '%s' target/linter ;;
                  *package*) '%s/bin/java' com.sun.tools.javac.Main target/Probe.java ;;
                esac
                """
                        .formatted(jar, System.getProperty("java.home")));

        assertFails(
                sandbox.run("check", "--only", "lint"),
                "package org.junit.jupiter.api does not exist");
    }

    @Test
    void printsMavensErrorsAndNotItsRoutineLines() throws Exception {
        sandbox.maven(
                "[[ $* == *=slow* ]] || exit 0; echo '[INFO] Running'; echo '[ERROR] broken'");

        assertThat(sandbox.run("check", "--only", "slow").out())
                .contains("[ERROR] broken")
                .doesNotContain("Running");
    }

    @Test
    void adapterTestsUseATmpfsWithEnoughRoomAndLeaveNothingThere() throws Exception {
        Path mounts = Path.of("/proc/mounts");
        assumeTrue(Files.exists(mounts) && Files.isWritable(Path.of("/dev/shm")));
        assumeFalse(Files.readString(mounts).matches("(?s).* /dev/shm [^\n]*noexec.*"));
        addModule("server/server", "${skip.adapters}");
        sandbox.maven("for word; do [[ $word != -Dit.clusters=* ]] || echo $word; done");
        sandbox.environment().put("JANGADA_SYSTEM_ROOT", sandbox.tree() + "/target");
        setMemory(8 << 20, "max");
        sandbox.command("df", "echo; echo tmpfs 0 0 8388607");
        assertThat(sandbox.run("check", "--only", "adapters").out()).doesNotContain("/dev/shm");

        sandbox.command("df", "echo; echo tmpfs 0 0 8388608");
        setMemory((8 << 20) - 1, "max");
        assertThat(sandbox.run("check", "--only", "adapters").out()).doesNotContain("/dev/shm");

        setMemory(8 << 20, Long.toString((8L << 30) - 1));
        assertThat(sandbox.run("check", "--only", "adapters").out()).doesNotContain("/dev/shm");

        setMemory(8 << 20, "max");
        String out = sandbox.run("check", "--only", "adapters").out();
        assertThat(out).containsOnlyOnce("/dev/shm");
        assertThat(Path.of(out.replaceFirst("(?s).*(/dev/shm\\S+).*", "$1"))).doesNotExist();
    }

    private void setMemory(long availableKib, String cgroupLimit) throws Exception {
        sandbox.write(
                "target/proc/meminfo",
                "MemTotal: 33554432 kB\nMemAvailable: " + availableKib + " kB\n");
        sandbox.write("target/proc/self/cgroup", "0::/\n");
        sandbox.write("target/sys/fs/cgroup/memory.max", cgroupLimit + "\n");
    }

    @Test
    void ignoresReportsOfEarlierRun() throws Exception {
        Run first = sandbox.run("check", "--only", "slow");
        sandbox.maven("exit 0");
        assertThat(first.out()).endsWith("\n5 passed, 0 failed, 2 skipped\n");
        assertThat(sandbox.run("check", "--only", "slow").out())
                .endsWith("\n0 passed, 0 failed, 0 skipped\n");
    }

    @Test
    void failsIfModuleTestsDidNotRun() throws Exception {
        sandbox.write("library/raft/target/cores-reports/TEST-io.jangada.RaftLogTest.xml", "");
        sandbox.maven("exit 0");
        assertFails(
                sandbox.run("check"),
                "did not run: library/raft/src/test/java/RaftLogTest.java",
                "FAILED: cores");
    }

    @Test
    void failsIfEndToEndTestsDidNotRun() throws Exception {
        sandbox.write(
                "library/raft/src/it/java/KillIT.java",
                "class KillIT {\n    @Test\n    void a() {}\n}\n");
        assertFails(
                sandbox.run("check"),
                "did not run: library/raft/src/it/java/KillIT.java",
                "FAILED: cores");
    }

    @Test
    void slowAndAbstractTestsNeedNoReport() throws Exception {
        sandbox.write(
                "library/raft/src/test/java/LongTest.java",
                "@Tag(\"slow\")\nclass LongTest {\n    @Test\n}\n");
        sandbox.write(
                "library/raft/src/test/java/Twins.java", "abstract class Twins {\n    @Test\n}\n");
        assertThat(sandbox.run("check").exit()).isZero();
    }

    @Test
    void longTestsMustRunWhenRequested() throws Exception {
        String test = "library/raft/src/it/java/KillIT.java";
        sandbox.write(test, "@Tag(\"long\")\nclass KillIT {\n    @Test\n}\n");
        assertThat(sandbox.run("check").exit()).isZero();
        Run run = sandbox.run("check", "--long");
        assertFails(run, "did not run: " + test, "== cores: FAILED");
        assertThat(run.out()).doesNotContain("== slow");
    }

    @Test
    void longRunTakesQuickAndLongTestsInOnePass() throws Exception {
        fakeMavenTests("echo \"$*\"");

        assertThat(sandbox.run("check", "--only", "long").out())
                .containsOnlyOnce("surefire:test")
                .contains("-Dexcluded.tests=slow,fuzz,exclusive")
                .doesNotContain("-Dgroups");
    }

    @Test
    void partsOfDifferentLanesRunSideBySideAndCountTheirOwnReports() throws Exception {
        fakeMavenTests(
                """
                echo '<testsuite tests="3" failures="1">' >library/raft/$reports/TEST-a.xml
                """);
        ScriptSandbox.script(
                sandbox.write("dist/test/run", ""),
                """
                for _ in {1..600}; do [[ -s library/raft/target/cores-reports/TEST-a.xml ]] && exit; sleep 0.1; done
                exit 1
                """);

        assertFails(
                sandbox.run("check", "--only", "libraries", "--only", "cores"),
                "== libraries: ok",
                "== cores: FAILED",
                "\n2 passed, 1 failed");
    }

    @Test
    void allLanesShareOneBuildAndOneArchive() throws Exception {
        addModule("tools/e2e", "${skip.adapters}");
        sandbox.command("uname", "echo Linux x86_64");
        sandbox.command("tar", "[[ -e target/packed ]] && echo unpacked");
        ScriptSandbox.script(sandbox.write("dist/build", ""), "echo packing; touch target/packed");
        ScriptSandbox.script(sandbox.write("dist/test/run", ""), "");
        sandbox.maven(
                """
                case $* in
                  *' package '*) echo compiling ;;
                  *io/jangada/e2e/*) echo "members from $JANGADA_TEST_INSTALLATION" ;;
                esac
                """);

        assertThat(sandbox.run("check", "--long").out())
                .containsOnlyOnce("compiling")
                .containsOnlyOnce("packing")
                .containsOnlyOnce("unpacked")
                .containsPattern("members from /.*/target/installation\n");
    }

    @Test
    void exclusiveTestsWaitForTheToolsAndMustRun() throws Exception {
        String test = "library/raft/src/it/java/KillIT.java";
        sandbox.write(test, "@Tag(\"long\")\n@Tag(\"exclusive\")\nclass KillIT {}\n");
        ScriptSandbox.script(
                sandbox.write("dist/test/run", ""),
                "until [[ -e target/built ]]; do sleep 0.1; done; sleep 1");
        fakeMavenTests("echo testing");

        Run run = sandbox.run("check", "--only", "libraries", "--only", "exclusive");

        assertFails(run, "did not run: " + test, "FAILED: exclusive");
        assertThat(run.out()).containsSubsequence("== libraries: ok", "testing");
    }

    @Test
    void distPartBuildsTheFormatsThatItHasToolsForAndReportsTheirTests() throws Exception {
        sandbox.command("uname", "echo Linux x86_64");
        sandbox.command("dpkg-deb", "");
        ScriptSandbox.script(sandbox.write("dist/build", ""), "echo \"built $*.\"");
        ScriptSandbox.script(sandbox.write("dist/test/run", ""), "echo \"tested $*.\"; exit 1");
        assertFails(
                sandbox.run("check", "--only", "dist"),
                "SKIP umoci is not installed",
                "built archive deb.",
                "tested archive deb.",
                "FAILED: dist");
    }

    @Test
    void siteAndReleasePartsReportTheirSuites() throws Exception {
        sandbox.command("uname", "echo Linux x86_64");
        sandbox.command("mkdocs", "");
        sandbox.command("jq", "");
        ScriptSandbox.script(sandbox.write("dist/test/run", ""), "echo \"tested $*.\"; exit 1");
        assertFails(
                sandbox.run("check", "--only", "site", "--only", "release"),
                "tested site.",
                "tested release.",
                "FAILED: site release");
    }

    @Test
    void workflowsPartReportsTheFindingsOfActionlint() throws Exception {
        sandbox.write(".github/workflows/ci.yml", "");
        sandbox.command("actionlint", "echo \"findings in $*\"; exit 1");
        assertFails(
                sandbox.run("check", "--only", "workflows"),
                "findings in .github/workflows/ci.yml",
                "FAILED: workflows");
    }

    @Test
    void librariesPartReportsItsSuite() throws Exception {
        ScriptSandbox.script(sandbox.write("dist/test/run", ""), "echo \"tested $*.\"; exit 1");
        assertFails(
                sandbox.run("check", "--only", "libraries"),
                "tested libraries.",
                "FAILED: libraries");
    }

    @Test
    void reportsFailureOfAnyParallelMavenRun() throws Exception {
        addModule("library/sim", "");
        addModule("server/server", "${skip.adapters}");
        for (String module : List.of("raft", "sim", "server")) {
            sandbox.maven("[[ $* != *io/jangada/" + module + "/* ]] || { echo crashed; exit 1; }");
            assertFails(sandbox.run("check", "--only", "slow"), "crashed", "FAILED: slow");
        }
    }

    @Test
    void runsSeedsAlongsideSlowTestsAndReportsTheirFailure() throws Exception {
        ScriptSandbox.script(
                sandbox.tree().resolve("jangada"),
                """
                [[ $1 != java-home ]] || { echo jdk; exit; }
                touch target/seeding
                echo "tried $*"
                [[ $* != *reconfigure-after-election* ]]
                """);
        sandbox.maven(
                """
                [[ $* == *=slow* ]] || exit 0
                for _ in {1..200}; do [[ -e target/seeding ]] && exit; sleep 0.05; done
                exit 1
                """);
        Run run = sandbox.run("check", "--only", "slow", "--only", "seeds");
        assertFails(
                run,
                "== slow: ok",
                "tried sim --family reconfigure-after-election",
                "FAILED: seeds");
        assertThat(run.out()).containsOnlyOnce("tried sim --seeds 10000");
    }

    @Test
    void failsOnFailedTestEvenIfMavenSucceeds() throws Exception {
        fakeMavenReports("tests=\"9\" errors=\"1\" skipped=\"0\" failures=\"2\"");
        assertFails(sandbox.run("check"), "== cores: FAILED", "6 passed, 3 failed, 0 skipped");
    }

    @Test
    void namesFailedTestsAtTheEnd() throws Exception {
        Path report =
                sandbox.write(
                        "target/report.xml",
                        """
                        <testsuite name="a.LogTest" tests="2" errors="0" skipped="0" failures="1">
                          <testcase name="appends" classname="a.LogTest" time="0.1"/>
                          <testcase name="truncates" classname="a.LogTest" time="0.1">
                            <failure message="expected 3" type="AssertionError"><![CDATA[expected 3
                            at org.Assert.fail(Assert.java:1)
                            at a.LogTest.truncates(LogTest.java:42)
                        """);
        fakeMavenTests("cp '%s' library/raft/$reports/TEST-a.xml".formatted(report));
        assertThat(
                        sandbox.run("check", "--only", "slow")
                                .out()
                                .replaceAll("(slow|total) \\d+", "$1 N"))
                .endsWith(
                        """
                        == failed tests (their output is in MODULE/target/*-reports):
                        a.LogTest.truncates: AssertionError expected 3
                            at a.LogTest.truncates(LogTest.java:42)
                        == seconds: slow N, total N
                        FAILED: slow
                        1 passed, 1 failed, 0 skipped
                        """);
    }

    @Test
    void listsTheThirtySlowestClasses() throws Exception {
        fakeMavenTests(
                """
                for i in {1..31}; do
                  echo "<testsuite time=\\"$i.5\\" tests=\\"1\\">" >library/raft/$reports/TEST-io.jangada.raft.T$i.xml
                done
                """);
        assertThat(sandbox.run("check", "--only", "slow").out())
                .contains("in seconds:\n   31.5 raft.T31\n   30.5 raft.T30\n")
                .contains("    2.5 raft.T2\n== seconds");
    }

    @Test
    void failsIfBuildFails() throws Exception {
        sandbox.maven("exit 1");
        assertFails(
                sandbox.run("check"),
                "== cores: FAILED",
                "FAILED: adapters e2e cores",
                "0 passed, 0 failed, 0 skipped");
    }

    @Test
    void failsOnUnformattedFile() throws Exception {
        ScriptSandbox.script(
                folder.resolve("jvm/jdk/bin/java"), "echo raft/RaftLogTest.java; exit 1");
        assertFails(
                sandbox.run("check"),
                "raft/RaftLogTest.java",
                "run ./check --fix",
                "FAILED: format");
    }

    @Test
    void failsIfWorkingTreeChanges() throws Exception {
        sandbox.maven("echo x > left-behind");
        assertFails(
                sandbox.run("check", "--only", "slow"),
                "the tracked tree changed",
                "left-behind",
                "FAILED: clean");
    }

    @Test
    void failsOnScriptSyntaxError() throws Exception {
        ScriptSandbox.script(sandbox.tree().resolve(".ci/run"), "if true; then");
        Run run = sandbox.run("check", "--only", "scripts");
        assertFails(run, "FAILED: scripts");
        assertThat(run.out()).contains(".ci/run: line");
    }

    @Test
    void failsOnAFindingOfShellCheckInAnyTrackedScript() throws Exception {
        ScriptSandbox.script(sandbox.write("tools/new.sh", ""), "echo $1");
        git("add", ".");
        sandbox.command("shellcheck", "echo \"findings in $*\"; exit 1");

        assertFails(
                sandbox.run("check", "--only", "scripts"),
                "findings in .ci/run check jangada tools/build-clone.sh tools/checks/",
                "tools/new.sh",
                "FAILED: scripts");
    }

    @Test
    void skipsMissingToolOutsideContinuousIntegration() throws Exception {
        Files.delete(sandbox.bin().resolve("strace"));
        Run run = sandbox.run("check");
        assertThat(run.exit()).isZero();
        assertThat(run.out()).contains("SKIP strace is not installed");
    }

    @Test
    void failsOnMissingToolInContinuousIntegration() throws Exception {
        Files.delete(sandbox.bin().resolve("strace"));
        sandbox.environment().put("CI", "true");
        assertFails(
                sandbox.run("check"),
                "strace is not installed, and tests need it",
                "FAILED: strace");
    }

    @Test
    void exportsRequireToolsInContinuousIntegration() throws Exception {
        sandbox.environment().put("CI", "true");
        sandbox.maven("echo \"required: $JANGADA_REQUIRE_TOOLS\"");
        assertThat(sandbox.run("check", "--only", "slow").out()).contains("required: 1");
    }

    @Test
    void rejectsUnknownArguments() throws Exception {
        Run argument = sandbox.run("check", "--everything");
        assertThat(argument.exit()).isEqualTo(1);
        assertThat(argument.err()).contains("unknown argument: --everything", "./check --all");
        Run part = sandbox.run("check", "--only", "nothing");
        assertThat(part.exit()).isEqualTo(1);
        assertThat(part.err()).contains("no such part: nothing");
    }
}
