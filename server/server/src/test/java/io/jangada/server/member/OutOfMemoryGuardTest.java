package io.jangada.server.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.server.config.LogSettings;
import io.netty.util.concurrent.DefaultEventExecutor;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Each case runs out of memory in a JVM of its own, which has no out-of-memory options. */
@Tag("long")
final class OutOfMemoryGuardTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource({
        "SWALLOWED_BY_A_FUTURE, Java heap space",
        "HEAP_STAYS_FULL, out of memory",
        "DIRECT_ON_AN_EVENT_LOOP, direct buffer memory",
        "DIRECT_CAUGHT_AND_LOGGED, direct buffer memory",
        "DIRECT_UNCAUGHT, direct buffer memory"
    })
    void exitsAndLogsTheCause(Victim.Fault fault, String cause) throws Exception {
        Path log = directory.resolve("log");
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx32m",
                                "-XX:TieredStopAtLevel=1",
                                "--enable-native-access=ALL-UNNAMED",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Victim.class.getName(),
                                fault.name())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            boolean ended = process.waitFor(2, TimeUnit.MINUTES);
            String output = Files.readString(log);
            assertThat(ended).as(output).isTrue();
            assertThat(process.exitValue()).as(output).isEqualTo(ProcessTerminator.EXIT_FATAL);
            assertThat(output).contains("fatal: out of memory", cause);
        } finally {
            process.destroyForcibly();
        }
    }

    /** Installs the guard, runs out of memory, and would then wait forever. */
    static final class Victim {
        enum Fault {
            SWALLOWED_BY_A_FUTURE,
            HEAP_STAYS_FULL,
            DIRECT_ON_AN_EVENT_LOOP,
            DIRECT_CAUGHT_AND_LOGGED,
            DIRECT_UNCAUGHT
        }

        private static final int TOO_MUCH = 1 << 30;

        static volatile Object kept = new Object();

        private Victim() {}

        @SuppressWarnings("SystemOut")
        public static void main(String[] arguments) throws Exception {
            Logging.apply(
                    new LogSettings("error", false, List.of("stderr")), System.out, System.err);
            OutOfMemoryGuard.install(new ProcessTerminator(MemoryBudget.ofJvm()));
            CountDownLatch never = new CountDownLatch(1);
            Runnable direct = () -> kept = ByteBuffer.allocateDirect(TOO_MUCH);
            switch (Fault.valueOf(arguments[0])) {
                case SWALLOWED_BY_A_FUTURE -> {
                    var _ = CompletableFuture.runAsync(() -> kept = new byte[TOO_MUCH]);
                }
                case HEAP_STAYS_FULL -> Thread.ofPlatform().start(Victim::fillHeap);
                case DIRECT_ON_AN_EVENT_LOOP -> new DefaultEventExecutor().execute(direct);
                case DIRECT_CAUGHT_AND_LOGGED -> {
                    try {
                        direct.run();
                    } catch (OutOfMemoryError error) {
                        System.getLogger("io.jangada.test")
                                .log(
                                        System.Logger.Level.ERROR,
                                        "a call failed",
                                        new RuntimeException(error));
                    }
                }
                case DIRECT_UNCAUGHT -> Thread.ofPlatform().start(direct);
            }
            never.await();
        }

        private static void fillHeap() {
            try {
                while (true) {
                    kept = new Object[] {kept, new byte[100]};
                }
            } catch (OutOfMemoryError _) {
                // Swallowed, and the memory is never released.
            }
        }
    }
}
