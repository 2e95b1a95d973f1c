package io.jangada.frontend.memory;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

class JvmRestartTest {
    private static final long BUDGET_BYTES = 256L << 20;
    private static final long SECOND_BUDGET_BYTES = 320L << 20;
    private static final long FIRST_HEAP_BYTES = MemoryBudget.heapShare(BUDGET_BYTES);

    @Test
    @EnabledOnOs(OS.LINUX)
    void newJvmInheritsNoOpenFile(@TempDir Path folder) throws Exception {
        assertThat(output(Restarting.class, Files.createFile(folder.resolve("opened")).toString()))
                .endsWith("inherited 0\n");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void stopSignalPreventsTheNewJvm() throws Exception {
        assertThat(output(Signalled.class, "")).endsWith("first JVM: ");
    }

    private static String output(Class<?> program, String argument) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(HeapSizing.options(BUDGET_BYTES));
        command.addAll(
                List.of(
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        program.getName(),
                        argument));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            return new String(process.getInputStream().readAllBytes(), UTF_8);
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void smallBudgetTurnsAnAotCacheOff() throws IOException {
        List<String> command = new ArrayList<>(HeapSizing.options(512L << 20));
        assertThat(JvmRestart.replaceHeap(command, BUDGET_BYTES)).doesNotContain("-XX:AOTMode=off");
        command.addFirst("-XX:AOTCache=server.aot");
        assertThat(JvmRestart.replaceHeap(command, BUDGET_BYTES)).contains("-XX:AOTMode=off");
        assertThat(JvmRestart.replaceHeap(command, SECOND_BUDGET_BYTES))
                .doesNotContain("-XX:AOTMode=off");
    }

    /** Gets a SIGTERM around its restart, and is slower to exit than to exec. */
    @SuppressWarnings("SystemOut")
    static final class Signalled {
        private Signalled() {}

        public static void main(String[] arguments) throws IOException {
            if (HeapSizing.derivedHeapBytes() != FIRST_HEAP_BYTES) {
                System.out.print("second JVM");
                return;
            }
            System.out.print("first JVM: ");
            Runtime.getRuntime().addShutdownHook(new Thread(Signalled::awaitBlockedExec));
            terminate();
            JvmRestart.withBudget(SECOND_BUDGET_BYTES);
        }

        private static void awaitBlockedExec() {
            while (Thread.getAllStackTraces().entrySet().stream()
                    .filter(thread -> thread.getKey().getName().equals("main"))
                    .flatMap(thread -> Stream.of(thread.getValue()))
                    .noneMatch(frame -> frame.getMethodName().equals("join"))) {
                LockSupport.parkNanos(10_000_000);
            }
        }

        private static void terminate() {
            try {
                new ProcessBuilder("sh", "-c", "kill $PPID").start().waitFor();
            } catch (IOException | InterruptedException failure) {
                throw new IllegalStateException(failure);
            }
        }
    }

    /** Restarts while a file is open, and then counts that file's descriptors. */
    @SuppressWarnings("SystemOut")
    static final class Restarting {
        private Restarting() {}

        public static void main(String[] arguments) throws Exception {
            Path file = Path.of(arguments[0]).toRealPath();
            if (HeapSizing.derivedHeapBytes() == FIRST_HEAP_BYTES) {
                try (FileChannel _ = FileChannel.open(file)) {
                    JvmRestart.withBudget(SECOND_BUDGET_BYTES);
                }
            }
            try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
                System.out.println("inherited " + open.filter(fd -> isOf(fd, file)).count());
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
