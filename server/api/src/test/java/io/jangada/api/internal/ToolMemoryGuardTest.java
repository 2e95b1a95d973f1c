package io.jangada.api.internal;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

final class ToolMemoryGuardTest {
    @ParameterizedTest
    @CsvSource({"cgroup, its container is nearly full", "heap, needs more than a heap of"})
    void endsTheToolWithTheCause(String shortage, String cause, @TempDir Path folder)
            throws Exception {
        Path stat =
                Files.writeString(
                        folder.resolve("stat"),
                        "anon 60\ninactive_anon 60\nshmem_thp 90\nshmem 40\n");
        Process tool =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx8m",
                                "-XX:+UseSerialGC",
                                "-Djangada.tool.exitStatus=2",
                                "-Djangada.tool.statFile=" + stat,
                                "-Djangada.tool.statFields=anon shmem sock",
                                "-Djangada.tool.usedBytesMax=100",
                                "-cp",
                                System.getProperty("java.class.path"),
                                GrowingTool.class.getName(),
                                shortage,
                                stat.toString())
                        .start();
        try {
            assertThat(tool.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(new String(tool.getErrorStream().readAllBytes(), UTF_8))
                    .contains(cause, "run it outside this container");
            assertThat(tool.exitValue()).isEqualTo(2);
        } finally {
            tool.destroyForcibly();
        }
    }

    static final class GrowingTool {
        private GrowingTool() {}

        public static void main(String[] arguments) throws Exception {
            ToolMemoryGuard.install();
            if (arguments[0].equals("heap")) {
                new Thread(() -> Arrays.fill(new byte[16 << 20], (byte) 1)).start();
            } else {
                Path fuller =
                        Files.writeString(Path.of(arguments[1] + ".new"), "anon 60\nshmem 41\n");
                Files.move(fuller, Path.of(arguments[1]), StandardCopyOption.ATOMIC_MOVE);
            }
            new CountDownLatch(1).await();
        }
    }
}
