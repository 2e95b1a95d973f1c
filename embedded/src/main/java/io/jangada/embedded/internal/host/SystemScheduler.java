package io.jangada.embedded.internal.host;

import io.jangada.node.internal.thread.PartRunner;
import io.jangada.node.internal.thread.PartScheduler;
import io.jangada.node.internal.thread.PartThreads;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;

/**
 * Runs parts on the system's clock, which is also that of an event loop.
 *
 * @param loop runs the non-blocking parts; null to give those a thread too
 */
record SystemScheduler(@Nullable ScheduledExecutorService loop) implements PartScheduler {
    @Override
    public long now() {
        return System.nanoTime();
    }

    @Override
    public PartRunner newRunner(String memberId, BiConsumer<String, Throwable> onFailure) {
        return loop == null
                ? new PartThreads(memberId, onFailure)
                : new EventLoopRunner(memberId, onFailure, loop);
    }

    @Override
    public PartScheduler withEventLoop(ScheduledExecutorService next) {
        return new SystemScheduler(next);
    }
}
