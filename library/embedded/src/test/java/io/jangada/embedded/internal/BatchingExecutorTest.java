package io.jangada.embedded.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.testing.Await;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

final class BatchingExecutorTest {
    @Test
    void aBurstTakesOneWorkerAndOneMonitor() {
        Queue<Runnable> pool = new ArrayDeque<>();
        var executor = new BatchingExecutor(pool::add);
        List<Integer> ran = new ArrayList<>();

        IntStream.range(0, 100).forEach(i -> executor.execute(() -> ran.add(i)));

        assertThat(pool).hasSize(2);
        pool.remove().run();
        assertThat(ran).hasSize(100).isSorted();
        pool.remove().run();
        assertThat(pool).isEmpty();
    }

    @Test
    void aTaskThatThrowsLosesNoOther() {
        Queue<Runnable> pool = new ArrayDeque<>();
        var executor = new BatchingExecutor(pool::add);
        AtomicInteger ran = new AtomicInteger();
        executor.execute(() -> {
            executor.execute(ran::incrementAndGet);
            throw new IllegalStateException("broken");
        });

        assertThatThrownBy(pool.remove()::run).hasMessage("broken");
        while (!pool.isEmpty()) {
            pool.remove().run();
        }

        assertThat(ran).hasValue(1);
    }

    @Test
    void tasksThatStayRunnableGetThreadsOfTheirOwn() {
        var executor = new BatchingExecutor(task -> Thread.ofPlatform().daemon().start(task));
        AtomicInteger started = new AtomicInteger();
        for (int i = 0; i < 3; i++) {
            executor.execute(() -> {
                started.incrementAndGet();
                while (started.get() < 3) {
                    Thread.onSpinWait();
                }
            });
        }

        Await.until(() -> started.get() == 3);
    }
}
