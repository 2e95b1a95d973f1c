package io.jangada.server.etcd.rpc;

import io.jangada.frontend.call.CallContext;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Carries the writes of one event loop to the node and back in batches. The writes of one pass are
 * submitted together, and those of one applied batch are answered in one task. No write waits for
 * one that has yet to arrive. Thread-safe.
 *
 * @param <W> a write, which responds to its client when it is run
 */
final class WriteBatcher<W extends Runnable> {
    /** A full batch leaves at once, so that the node works while a long pass goes on. */
    static final int WRITES_MAX = 64;

    private final LoopQueue<W> unsubmitted;
    private final LoopQueue<W> completed;

    WriteBatcher(Executor eventLoop, Consumer<List<W>> submit) {
        this.unsubmitted = new LoopQueue<>(eventLoop, submit);
        this.completed = new LoopQueue<>(eventLoop, this::respond);
    }

    void submit(W write) {
        if (unsubmitted.add(write) < WRITES_MAX) {
            unsubmitted.flush();
        } else {
            unsubmitted.drain();
        }
    }

    /** Queues a write that has its outcome. It runs after the next {@link #flushCompleted}. */
    void addCompleted(W write) {
        var _ = completed.add(write);
    }

    /** Never throws, because the node's threads call it. */
    void flushCompleted() {
        try {
            completed.flush();
        } catch (RejectedExecutionException _) {
            // The event loop has ended, and its calls with it.
        } catch (RuntimeException | OutOfMemoryError fault) {
            var _ = CallContext.logFailure(fault);
        }
    }

    private void respond(List<W> writes) {
        for (W write : writes) {
            try {
                write.run();
            } catch (RuntimeException | OutOfMemoryError fault) {
                // The other writes belong to other calls.
                var _ = CallContext.logFailure(fault);
            }
        }
    }
}
