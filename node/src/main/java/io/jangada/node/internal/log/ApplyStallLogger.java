package io.jangada.node.internal.log;

import io.jangada.node.internal.progress.ApplyMonitor;
import io.jangada.raft.ServerId;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Logs where the apply thread is stuck. The logging thread takes the stack. */
public final class ApplyStallLogger implements ApplyMonitor.Listener {
    private static final int FRAMES_MAX = 64;

    private final Supplier<String> self;
    private final Supplier<List<StackTraceElement>> stack;
    private final AsyncLogger queue;

    public ApplyStallLogger(
            ServerId self,
            MemberNames names,
            Supplier<List<StackTraceElement>> stack,
            AsyncLogger queue) {
        this.self = () -> names.of(self);
        this.stack = stack;
        this.queue = queue;
    }

    @Override
    public void stuck(long appliedIndex, long stalledNanos) {
        queue.add(
                Level.WARNING,
                () ->
                        "the state machine of "
                                + self.get()
                                + " has been stuck after index "
                                + appliedIndex
                                + " for "
                                + TimeUnit.NANOSECONDS.toMillis(stalledNanos)
                                + " ms; a leader hands over if another voter makes progress. The"
                                + " apply thread is"
                                + frames());
    }

    private String frames() {
        return stack.get().stream()
                .limit(FRAMES_MAX)
                .map(frame -> "\n\tat " + frame)
                .collect(Collectors.joining());
    }

    @Override
    public void resumed(long stalledNanos) {
        queue.add(
                Level.INFO,
                () ->
                        "the state machine of "
                                + self.get()
                                + " continues after "
                                + TimeUnit.NANOSECONDS.toMillis(stalledNanos)
                                + " ms");
    }
}
