package io.jangada.node.internal.thread;

import org.jspecify.annotations.Nullable;

/** Work that waits in a {@link RunQueue}: the turn of an agent, or a task of an executor. */
abstract class Job {
    /** The next job in the queue, which guards this field. */
    @Nullable Job next;

    /** When an {@link EventLoopQueue} queued the job. That queue guards this field too. */
    long queuedNanos;

    /** Does the work, and returns whether the caller must queue the job again. Never throws. */
    abstract boolean run();
}
