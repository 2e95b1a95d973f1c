package io.jangada.frontend.memory;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

class JvmRestartTest {
    private static final long BUDGET_BYTES = 256L << 20;
    private static final long FIRST_HEAP_BYTES = 64L << 20;
    private static final long SECOND_HEAP_BYTES = 96L << 20;

    @Test
    @EnabledOnOs(OS.LINUX)
    void newJvmInheritsNoFileThatAnotherThreadOpensMeanwhile(@TempDir Path folder)
            throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(HeapSizing.options(BUDGET_BYTES, FIRST_HEAP_BYTES));
        command.addAll(
                List.of(
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Restarting.class.getName(),
                        Files.createFile(folder.resolve("opened")).toString()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
                    .endsWith("inherited 0\n");
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void smallBudgetTurnsAnAotCacheOff() throws IOException {
        List<String> command = new ArrayList<>(HeapSizing.options(512L << 20, 200L << 20));
        assertThat(JvmRestart.replaceHeap(command, BUDGET_BYTES, FIRST_HEAP_BYTES))
                .doesNotContain("-XX:AOTMode=off");
        command.addFirst("-XX:AOTCache=server.aot");
        assertThat(JvmRestart.replaceHeap(command, BUDGET_BYTES, FIRST_HEAP_BYTES))
                .contains("-XX:AOTMode=off");
        assertThat(JvmRestart.replaceHeap(command, 320L << 20, SECOND_HEAP_BYTES))
                .doesNotContain("-XX:AOTMode=off");
    }

    /** Restarts while a thread keeps opening a file, and then counts that file's descriptors. */
    @SuppressWarnings("SystemOut")
    static final class Restarting {
        private Restarting() {}

        public static void main(String[] arguments) throws Exception {
            Path file = Path.of(arguments[0]).toRealPath();
            if (HeapSizing.derivedHeapBytes() == FIRST_HEAP_BYTES) {
                CountDownLatch opening = new CountDownLatch(1);
                Thread.ofPlatform().daemon().start(() -> keepOpening(file, opening));
                opening.await();
                JvmRestart.withHeap(BUDGET_BYTES, SECOND_HEAP_BYTES);
            }
            try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
                System.out.println("inherited " + open.filter(fd -> isOf(fd, file)).count());
            }
        }

        private static void keepOpening(Path file, CountDownLatch opening) {
            ArrayDeque<FileChannel> open = new ArrayDeque<>();
            try {
                while (true) {
                    open.add(FileChannel.open(file));
                    if (open.size() > 8) {
                        open.remove().close();
                        opening.countDown();
                    }
                }
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        private static boolean isOf(Path descriptor, Path file) {
            try {
                return Files.readSymbolicLink(descriptor).equals(file);
            } catch (IOException closed) {
                return false;
            }
        }
    }
}
