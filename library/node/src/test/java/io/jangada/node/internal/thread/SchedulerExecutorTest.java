package io.jangada.node.internal.thread;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Tests {@link Scheduler#newExecutor}. */
final class SchedulerExecutorTest {
    private final Scheduler scheduler = new Scheduler(Placement.DEDICATED);
    private final Executor executor =
            scheduler.newExecutor(Pool.elastic("tasks", 1, 2, Duration.ofMillis(20)));
    private final CompletableFuture<Boolean> gate = new CompletableFuture<>();

    @AfterEach
    void close() {
        gate.complete(true);
        scheduler.close();
    }

    private CompletableFuture<Thread> submit() {
        return CompletableFuture.supplyAsync(Thread::currentThread, executor);
    }

    @Test
    void taskThatIsQueuedBehindAStuckOneRunsAfterTheClose() {
        executor.execute(gate::join);
        CompletableFuture<Thread> queued = submit();

        scheduler.close();

        Await.until(queued::isDone);
        assertThat(queued.join().isVirtual()).isTrue();
        Await.until(() -> !queued.join().isAlive());
    }

    @Test
    void taskAfterTheCloseGetsAVirtualThread() {
        scheduler.close();

        assertThat(submit().join().isVirtual()).isTrue();
    }

    @Test
    void throwingTaskIsReportedAndInterruptsNoOther() {
        CompletableFuture<Throwable> reported = new CompletableFuture<>();
        RuntimeException failure = new IllegalStateException("injected");
        executor.execute(() -> {
            Thread.currentThread()
                    .setUncaughtExceptionHandler((_, cause) -> reported.complete(cause));
            Thread.currentThread().interrupt();
            throw failure;
        });

        assertThat(CompletableFuture.supplyAsync(Thread::interrupted, executor).join()).isFalse();
        assertThat(reported.join()).isSameAs(failure);
    }
}
