package io.jangada.server.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;

final class LoopQueueTest {
    private static final int BATCH_MAX = 64;

    private final Queue<Runnable> eventLoop = new ArrayDeque<>();
    private final List<Integer> batchSizes = new ArrayList<>();
    private final List<String> responses = new ArrayList<>();
    private boolean rejecting;
    private final LoopQueue<String> unsubmitted =
            new LoopQueue<>(this::execute, batch -> batchSizes.add(batch.size()));
    private final LoopQueue<Runnable> completed =
            new LoopQueue<>(this::execute, LoopQueue::runEach);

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
        for (int i = 0; i < BATCH_MAX + 2; i++) {
            unsubmitted.submit("write", BATCH_MAX);
        }
        assertThat(batchSizes).containsExactly(BATCH_MAX);

        runEventLoop();

        assertThat(batchSizes).containsExactly(BATCH_MAX, 2);
    }

    @Test
    void respondsToABatchInOneTaskEvenIfAWriteThrows() {
        completed.add(() -> responses.add("a"));
        completed.add(() -> {
            throw new IllegalStateException("a fault in one call");
        });
        completed.add(() -> responses.add("b"));
        assertThat(eventLoop).isEmpty();

        completed.flush();
        completed.flush();
        assertThat(eventLoop).hasSize(1);
        runEventLoop();

        assertThat(responses).containsExactly("a", "b");
    }

    @Test
    void triesAgainAfterTheEventLoopHasRejectedATask() {
        completed.add(() -> responses.add("a"));
        rejecting = true;
        assertThatThrownBy(completed::flush).isInstanceOf(RejectedExecutionException.class);

        rejecting = false;
        completed.flush();
        runEventLoop();

        assertThat(responses).containsExactly("a");
    }
}
