package io.jangada.server.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

final class LoopBatcherTest {
    private static final int PENDING_MAX = 3;
    private static final ReadOutcome FIRST = new ReadOutcome.Ready(7);
    private static final ReadOutcome SECOND = new ReadOutcome.Ready(8);

    private final Queue<Runnable> eventLoop = new ArrayDeque<>();
    private boolean rejecting;
    private final List<Consumer<ReadOutcome>> requests = new ArrayList<>();
    private final List<Integer> batchSizes = new ArrayList<>();
    private final List<String> responses = new ArrayList<>();
    private final Semaphore permits = new Semaphore(PENDING_MAX);
    private final LoopBatcher<String> batcher = batcherOn(this::execute);

    private LoopBatcher<String> batcherOn(Executor loop) {
        return new LoopBatcher<>(
                loop,
                batch -> batchSizes.add(batch.size()),
                (_, callback) -> requests.add(callback),
                permits);
    }

    private void execute(Runnable task) {
        if (rejecting) {
            throw new RejectedExecutionException();
        }
        eventLoop.add(task);
    }

    private static LoopBatcher.Read readThen(Consumer<ReadOutcome> callback) {
        return new LoopBatcher.Read() {
            @Override
            public void run() {
                callback.accept(Objects.requireNonNull(outcome));
            }
        };
    }

    private List<ReadOutcome> read() {
        List<ReadOutcome> outcomes = new ArrayList<>();
        batcher.read(readThen(outcomes::add));
        return outcomes;
    }

    private void runEventLoop() {
        while (!eventLoop.isEmpty()) {
            eventLoop.remove().run();
        }
    }

    @Test
    void submitsAFullBatchAtOnceAndTheRestAfterThePass() {
        for (int i = 0; i < LoopBatcher.WRITES_MAX + 2; i++) {
            batcher.write("write");
        }
        assertThat(batchSizes).containsExactly(LoopBatcher.WRITES_MAX);

        runEventLoop();
        assertThat(batchSizes).containsExactly(LoopBatcher.WRITES_MAX, 2);
    }

    @Test
    void respondsToABatchInOneTaskEvenIfAWriteThrows() {
        batcher.respond(() -> responses.add("a"));
        batcher.respond(() -> {
            throw new IllegalStateException("a fault in one call");
        });
        batcher.respond(() -> responses.add("b"));
        assertThat(eventLoop).isEmpty();

        batcher.flush();
        batcher.flush();
        assertThat(eventLoop).hasSize(1);
        runEventLoop();
        assertThat(responses).containsExactly("a", "b");
    }

    @Test
    void triesAgainAfterTheEventLoopHasRejectedATask() {
        batcher.respond(() -> responses.add("a"));
        rejecting = true;
        assertThatThrownBy(batcher::flush).isInstanceOf(RejectedExecutionException.class);

        rejecting = false;
        batcher.flush();
        runEventLoop();
        assertThat(responses).containsExactly("a");
    }

    @Test
    void readsOfOnePassShareOneRequestAndReturnInOneTask() {
        List<ReadOutcome> a = read();
        List<ReadOutcome> b = read();
        runEventLoop();
        assertThat(requests).hasSize(1);

        requests.getFirst().accept(FIRST);
        assertThat(eventLoop).hasSize(1);
        runEventLoop();

        assertThat(a).containsExactly(FIRST);
        assertThat(b).containsExactly(FIRST);
    }

    @Test
    void readNeverJoinsARequestThatWasMadeBeforeItArrived() {
        List<ReadOutcome> early = read();
        runEventLoop();
        List<ReadOutcome> late = read();

        requests.getFirst().accept(FIRST);
        runEventLoop();
        assertThat(early).containsExactly(FIRST);
        assertThat(late).isEmpty();

        requests.get(1).accept(SECOND);
        runEventLoop();
        assertThat(late).containsExactly(SECOND);
    }

    @Test
    void busyEventLoopDoesNotDelayTheReadsOfAnother() {
        List<ReadOutcome> onBusyLoop = read();
        List<ReadOutcome> onOtherLoop = new ArrayList<>();

        batcherOn(Runnable::run).read(readThen(onOtherLoop::add));

        assertThat(requests).hasSize(1);
        requests.getFirst().accept(FIRST);
        assertThat(onOtherLoop).containsExactly(FIRST);
        assertThat(onBusyLoop).isEmpty();
    }

    @Test
    void rejectsReadsBeyondTheLimitUntilEarlierOnesComplete() {
        for (int i = 0; i < PENDING_MAX; i++) {
            assertThat(read()).isEmpty();
        }
        runEventLoop();

        List<ReadOutcome> excess = read();
        runEventLoop();
        assertThat(excess).containsExactly(new ReadOutcome.Refused(Reason.BUSY));

        requests.getFirst().accept(new ReadOutcome.Refused(Reason.TIMED_OUT));
        for (int i = 0; i < PENDING_MAX; i++) {
            List<ReadOutcome> admitted = read();
            runEventLoop();
            assertThat(admitted).isEmpty();
        }
    }

    @Test
    void callbackThatThrowsDoesNotAffectTheRestOfItsBatch() {
        batcher.read(
                readThen(_ -> {
                    throw new IllegalStateException("a fault in one call");
                }));
        List<ReadOutcome> other = read();
        runEventLoop();

        requests.getFirst().accept(FIRST);
        runEventLoop();

        assertThat(other).containsExactly(FIRST);
    }
}
