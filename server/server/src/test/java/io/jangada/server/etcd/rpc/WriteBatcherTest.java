package io.jangada.server.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;

final class WriteBatcherTest {
    private final Queue<Runnable> eventLoop = new ArrayDeque<>();
    private final List<Integer> batchSizes = new ArrayList<>();
    private final List<String> responses = new ArrayList<>();
    private boolean rejecting;
    private final WriteBatcher<Runnable> batcher =
            new WriteBatcher<>(this::execute, batch -> batchSizes.add(batch.size()));

    private void execute(Runnable task) {
        if (rejecting) {
            throw new RejectedExecutionException();
        }
        eventLoop.add(task);
    }

    private void runEventLoop() {
        while (!eventLoop.isEmpty()) {
            eventLoop.remove().run();
        }
    }

    @Test
    void submitsAFullBatchAtOnceAndTheRestAfterThePass() {
        for (int i = 0; i < WriteBatcher.WRITES_MAX + 2; i++) {
            batcher.submit(() -> {});
        }
        assertThat(batchSizes).containsExactly(WriteBatcher.WRITES_MAX);

        runEventLoop();

        assertThat(batchSizes).containsExactly(WriteBatcher.WRITES_MAX, 2);
    }

    @Test
    void respondsToABatchInOneTaskEvenIfAWriteThrows() {
        batcher.addCompleted(() -> responses.add("a"));
        batcher.addCompleted(() -> {
            throw new IllegalStateException("a fault in one call");
        });
        batcher.addCompleted(() -> responses.add("b"));
        assertThat(eventLoop).isEmpty();

        batcher.flushCompleted();
        batcher.flushCompleted();
        assertThat(eventLoop).hasSize(1);
        runEventLoop();

        assertThat(responses).containsExactly("a", "b");
    }

    @Test
    void triesAgainAfterTheEventLoopHasRejectedATask() {
        batcher.addCompleted(() -> responses.add("a"));
        rejecting = true;
        batcher.flushCompleted();

        rejecting = false;
        batcher.flushCompleted();
        runEventLoop();

        assertThat(responses).containsExactly("a");
    }
}
