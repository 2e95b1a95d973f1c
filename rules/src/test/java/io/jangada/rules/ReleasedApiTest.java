package io.jangada.rules;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;

/** Checks that programs written against any release still compile and link. */
final class ReleasedApiTest {
    private static final Pattern INTERNAL = Pattern.compile("\\.(internal|cli)\\.");

    /** The packages of the simulator. Its trace formatter was in "words" up to 0.5.0. */
    private static final Pattern SIMULATOR = Pattern.compile("io\\.jangada\\.(sim|trace|words)\\.");

    /** What a program needs to run its own state machine in the simulator. */
    private static final Pattern SIMULATOR_API =
            Pattern.compile(
                    "io\\.jangada\\.sim\\.(world\\.(Workload|Cluster|Answer|World|Setup|Trouble)"
                            + "|seed\\.(Draw|Family|Scene)|check\\.Violation|chance\\.Choice"
                            + "|disk\\.SimDisk|testkit\\.\\w+)(\\$.*)?");

    private static Path current;

    @TempDir private Path folder;

    @BeforeAll
    static void snapshotTheCurrentApi(@TempDir Path shared) throws IOException {
        current =
                ApiSnapshot.write(
                        ApiSnapshot.classFolders(ProjectModule.root()),
                        shared.resolve("current.jar"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.4.0", "0.5.0", "0.6.0"})
    void keepsThePublicApiOfTheRelease(String release) throws IOException {
        List<String> breaks =
                ApiComparison.breaks(snapshotOf(release), current, ReleasedApiTest::isPromised);

        assertThat(breaks).isEmpty();
    }

    /** The snapshots are of the commits fb7e8d82 (0.4.0), 7651c052 (0.5.0) and aa6ff550 (0.6.0). */
    private static Path snapshotOf(String release) {
        return ProjectModule.root().resolve("rules/src/test/resources/api-" + release + ".jar");
    }

    private static boolean isPromised(String type) {
        return SIMULATOR.matcher(type).lookingAt()
                ? SIMULATOR_API.matcher(type).matches()
                : !INTERNAL.matcher(type).find();
    }

    @Test
    void findsTheReleasedTypesOfEveryModule() throws IOException {
        Path unrelated = snapshot("unrelated", "class A {}");

        String breaks =
                ApiComparison.breaks(snapshotOf("0.6.0"), unrelated, ReleasedApiTest::isPromised)
                        .toString();

        assertThat(ApiSnapshot.LIBRARY_MODULES)
                .allMatch(module -> breaks.contains("io.jangada." + module + "."));
        assertThat(breaks.contains("io.jangada.sim.world.Workload: CLASS_REMOVED")).isTrue();
        assertThat(breaks.contains("io.jangada.sim.testkit.Simulation: CLASS_REMOVED")).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    class A { public void run() {} } | class A {} | METHOD_REMOVED
                    class A { public void run() {} } | class A { void run() {} } | A.run
                    class A { public A(int x) {} } | class A { public A(long x) {} } | CONSTRUCTOR_REMOVED
                    class A { protected A(int x) {} } | class A { A(int x) {} } | A.<init>
                    class A { public int size; } | class A { public long size; } | FIELD_TYPE_CHANGED
                    class A extends B {} class B implements Cloneable {} | class A extends B {} class B {} | INTERFACE_REMOVED
                    class A {} | final class A {} | CLASS_NOW_NOT_EXTENDABLE
                    class A { public void run() {} } | class A { public void run() throws Exception {} } | THROWS_CHECKED
                    interface A {} | interface A { void run(); } | METHOD_ADDED_TO_INTERFACE
                    enum A { X } | enum A { X, Y } | [X] became [X, Y]
                    record A(int x) {} | record A(int x, int y) { public A(int x) { this(x, 0); } } | [x] became [x, y]
                    sealed interface A { record X() implements A {} } | sealed interface A { record X() implements A {} record Y() implements A {} } | became [A$X, A$Y]
                    """)
    void reportsABreakingChange(String before, String after, String expected) throws IOException {
        assertThat(compare(before, after)).anyMatch(line -> line.contains(expected));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    class A { void internal() {} } | class A { public void added() {} }
                    class A { public void run() {} } | class A { @Deprecated public void run() {} }
                    final class A { A(int x) {} } | final class A { A(long x) {} }
                    interface A {} | interface A { default void run() {} }
                    """)
    void acceptsAnAddition(String before, String after) throws IOException {
        assertThat(compare(before, after)).isEmpty();
    }

    private List<String> compare(String before, String after) throws IOException {
        return ApiComparison.breaks(
                snapshot("before", before), snapshot("after", after), _ -> true);
    }

    private Path snapshot(String name, String type) throws IOException {
        Path classes = Files.createDirectory(folder.resolve(name));
        Path source = Files.writeString(classes.resolve("A.java"), "public " + type);
        ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
        assertThat(javac.run(System.out, System.err, "-proc:none", source.toString())).isZero();
        return ApiSnapshot.write(List.of(classes), folder.resolve(name + ".jar"));
    }
}
