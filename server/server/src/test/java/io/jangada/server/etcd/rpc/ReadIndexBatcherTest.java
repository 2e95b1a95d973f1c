package io.jangada.server.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.node.internal.timing.PhaseListener;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

final class ReadIndexBatcherTest {
    private static final int PENDING_MAX = 3;
    private static final ReadOutcome FIRST = new ReadOutcome.Ready(7);
    private static final ReadOutcome SECOND = new ReadOutcome.Ready(8);

    private final Queue<Runnable> eventLoop = new ArrayDeque<>();
    private final Executor executor = eventLoop::add;
    private final List<Consumer<ReadOutcome>> requests = new ArrayList<>();
    private final ReadIndexBatcher batcher = new ReadIndexBatcher(requests::add, PENDING_MAX);

    private record Read(Consumer<ReadOutcome> callback) implements ReadIndexBatcher.Read {
        @Override
        public @Nullable PhaseListener listener() {
            return null;
        }

        @Override
        public void complete(ReadOutcome outcome) {
            callback.accept(outcome);
        }
    }

    private List<ReadOutcome> read() {
        List<ReadOutcome> outcomes = new ArrayList<>();
        batcher.read(executor, new Read(outcomes::add));
        return outcomes;
    }

    private void runEventLoop() {
        while (!eventLoop.isEmpty()) {
            eventLoop.remove().run();
        }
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

        batcher.read(Runnable::run, new Read(onOtherLoop::add));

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
                executor,
                new Read(_ -> {
                    throw new IllegalStateException("a fault in one call");
                }));
        List<ReadOutcome> other = read();
        runEventLoop();

        requests.getFirst().accept(FIRST);
        runEventLoop();

        assertThat(other).containsExactly(FIRST);
    }
}
