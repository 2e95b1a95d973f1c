package io.jangada.server.member;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

@EnabledOnOs(OS.LINUX)
@Tag("long")
final class CompilerPriorityTest {
    private static final int NICENESS_MAX = 19;

    @ParameterizedTest
    @CsvSource({"1, 10", "3, 10", "4, 0"})
    void lowersOnlyTheOptimizingCompilerAndOnlyOnFewCores(int cores, int added) throws IOException {
        ProcessBuilder jvm =
                new ProcessBuilder(
                        "nice",
                        "-n2",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:ActiveProcessorCount=" + cores,
                        "-XX:TieredStopAtLevel=4",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ThreadLister.class.getName());
        try (BufferedReader output = jvm.start().inputReader()) {
            List<String[]> threads = output.lines().map(line -> line.strip().split(" +")).toList();

            assertThat(threads).extracting(thread -> thread[1]).contains("C1", "C2");
            int usual = Integer.parseInt(threads.getFirst()[0]);
            for (String[] thread : threads) {
                assertThat(Integer.parseInt(thread[0]))
                        .as(thread[1])
                        .isEqualTo(
                                thread[1].equals("C2")
                                        ? Math.min(usual + added, NICENESS_MAX)
                                        : usual);
            }
        }
    }

    /** Prints the niceness and the name of each of its threads. */
    static final class ThreadLister {
        private ThreadLister() {}

        public static void main(String[] arguments) throws IOException, InterruptedException {
            CompilerPriority.lower();
            String pid = Long.toString(ProcessHandle.current().pid());
            new ProcessBuilder("ps", "-L", "-o", "ni=", "-o", "comm=", "-p", pid)
                    .inheritIO()
                    .start()
                    .waitFor();
        }
    }
}
