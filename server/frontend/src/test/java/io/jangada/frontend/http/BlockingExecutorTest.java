package io.jangada.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.jangada.testing.Await;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

final class BlockingExecutorTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void secondTaskWaitsForTheFirstOnlyWhileTheConditionHolds(boolean serial) {
        BlockingExecutor executor = new BlockingExecutor();
        AtomicReference<Thread> latest = new AtomicReference<>(Thread.currentThread());
        executor.runSeriallyWhile(() -> {
            latest.set(Thread.currentThread());
            return serial;
        });
        AtomicInteger started = new AtomicInteger();
        CompletableFuture<Void> end = new CompletableFuture<>();
        for (int i = 0; i < 2; i++) {
            latest.set(Thread.currentThread());
            executor.execute(() -> {
                started.incrementAndGet();
                end.join();
            });
            Await.until(() -> requireNonNull(latest.get()).getState() == Thread.State.WAITING);
        }

        assertThat(started).hasValue(serial ? 1 : 2);
        end.complete(null);
        Await.until(() -> started.get() == 2);
    }
}
