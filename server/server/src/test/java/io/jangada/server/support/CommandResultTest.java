package io.jangada.server.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A command's captured output must not depend on what a member in this JVM logs meanwhile. */
@SuppressWarnings("SystemOut")
final class CommandResultTest {
    @Test
    void capturesOnlyTheCommandAndTheThreadsThatItStarts() {
        try (ExecutorService member = Executors.newSingleThreadExecutor()) {
            CompletableFuture.runAsync(() -> {}, member).join();

            CommandResult result =
                    CommandResult.capture(() -> {
                        System.out.print("command");
                        CompletableFuture.runAsync(CommandResultTest::printLines, member).join();
                        CompletableFuture.runAsync(
                                        () -> System.err.print("worker"),
                                        task -> Thread.ofPlatform().start(task))
                                .join();
                        return 3;
                    });

            assertThat(result).isEqualTo(new CommandResult(3, "command", "worker"));
        }
    }

    private static void printLines() {
        System.out.println();
        System.getLogger(CommandResultTest.class.getName())
                .log(System.Logger.Level.INFO, "a line from another thread");
    }
}
