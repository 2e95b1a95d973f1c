package io.jangada.server.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.http.EventLoops;
import io.jangada.frontend.http.Sandbox;
import io.jangada.server.config.Flags;
import io.jangada.server.config.LogSettings;
import io.jangada.server.member.Logging;
import io.jangada.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

@EnabledOnOs(OS.LINUX)
final class WarmUpTest {
    private static final int CALLS_PER_ROUND = 2 * WarmUpClient.CALLS_PER_ROUND;

    /** The warm-up looks at the load once at its start, and once before each of its members. */
    private static final int LOOKS_BEFORE_ROUNDS = 3;

    /** In a server, the real member has created them outside the sandbox. */
    @BeforeAll
    static void createSharedEventLoops() {
        var _ = EventLoops.connections();
    }

    @AfterEach
    void resetLogging() {
        Logging.reset();
    }

    /** Real clients come when the warm-up has looked for them so many times. */
    private static LongSupplier loadAfter(int quietLooks) {
        AtomicInteger looks = new AtomicInteger();
        return () -> looks.incrementAndGet() > quietLooks ? WarmUp.REAL_OPERATIONS_MAX : 0;
    }

    @Test
    @SuppressWarnings("SystemOut")
    void yieldsToClientsAndLeavesNoThreadOrLogLine(@TempDir Path folder) throws Exception {
        Path log = folder.resolve("log");
        Flags flags = Flags.read(List.of("--log-outputs=" + log), Map.of());
        Logging.apply(LogSettings.of(flags), System.out, System.err);

        int succeeded = WarmUp.start(loadAfter(LOOKS_BEFORE_ROUNDS + 20)).join();

        // On a busy machine, an election can fail some calls.
        assertThat(succeeded).isBetween(10 * CALLS_PER_ROUND, 20 * CALLS_PER_ROUND);
        // A shared thread that had started in the sandbox would log nothing ever after.
        Await.until("the sandbox has no thread", () -> !hasSandboxThread());
        Logging.flush();
        assertThat(Files.readString(log)).doesNotContain("m0", "m1", "/proc/self");
    }

    private static boolean hasSandboxThread() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getThreadGroup() instanceof Sandbox);
    }

    @Test
    void sendsNothingBesideALoadedMember() {
        assertThat(WarmUp.start(loadAfter(1)).join()).isZero();
    }

    @Test
    void failureEndsOnlyTheWarmUp() {
        AtomicInteger looks = new AtomicInteger();
        LongSupplier failing = () -> 1 / (LOOKS_BEFORE_ROUNDS + 2 - looks.incrementAndGet());

        assertThat(WarmUp.start(failing).join()).isZero();
        Await.until("the sandbox has no thread", () -> !hasSandboxThread());
    }
}
