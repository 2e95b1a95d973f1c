package io.jangada.node.internal.log;

import io.jangada.node.internal.progress.ApplyMonitor;
import io.jangada.raft.ServerId;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Logs where the apply thread is stuck. The logging thread takes the stack. */
public record ApplyStallLogger(
        ServerId self,
        MemberNames names,
        Supplier<List<StackTraceElement>> stack,
        AsyncLogger queue)
        implements ApplyMonitor.Listener {
    private static final int FRAMES_MAX = 64;

    @Override
    public void stuck(long appliedIndex, long stalledNanos) {
        String event =
                "has been stuck after index %s for %s ms; a leader hands over if another voter makes progress"
                        .formatted(appliedIndex, TimeUnit.NANOSECONDS.toMillis(stalledNanos));
        log(Level.WARNING, () -> event + ". The apply thread is" + frames());
    }

    private String frames() {
        return stack.get().stream()
                .limit(FRAMES_MAX)
                .map(frame -> "\n\tat " + frame)
                .collect(Collectors.joining());
    }

    @Override
    public void resumed(long stalledNanos) {
        long millis = TimeUnit.NANOSECONDS.toMillis(stalledNanos);
        log(Level.INFO, () -> "continues after " + millis + " ms");
    }

    private void log(Level level, Supplier<String> event) {
        queue.add(level, () -> "the state machine of " + names.of(self) + " " + event.get());
    }
}
