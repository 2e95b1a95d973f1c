package io.jangada.node.internal.log;

import io.jangada.node.Readiness;
import io.jangada.node.internal.progress.ProgressMonitor;
import io.jangada.node.internal.progress.Stall;
import io.jangada.raft.ServerId;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Logs a member's stalls. The logging thread takes the stack of a thread that is stuck. */
public record StallLogger(
        ServerId self,
        MemberNames names,
        Supplier<List<StackTraceElement>> raftStack,
        Supplier<List<StackTraceElement>> applyStack,
        AsyncLogger queue)
        implements ProgressMonitor.Listener {
    private static final int FRAMES_MAX = 64;

    @Override
    public void stalled(Stall stall) {
        queue.add(
                Level.WARNING,
                () -> names.of(self) + " is not ready: " + stall.describe() + hint(stall.stage()));
    }

    private String hint(Readiness.Stage stage) {
        if (stage == Readiness.Stage.APPLY) {
            return "; a leader hands over if another voter makes progress"
                    + describe("apply", applyStack);
        }
        if (stage == Readiness.Stage.RAFT) {
            return describe("Raft", raftStack);
        }
        return stage == Readiness.Stage.DISK
                ? "; check the disk of its data directory"
                : "; check the other members' disks, and the links between the members and their"
                        + " MTU";
    }

    private static String describe(String thread, Supplier<List<StackTraceElement>> stack) {
        List<StackTraceElement> frames = stack.get();
        return frames.isEmpty()
                ? ""
                : ". The "
                        + thread
                        + " thread is"
                        + frames.stream()
                                .limit(FRAMES_MAX)
                                .map(frame -> "\n\tat " + frame)
                                .collect(Collectors.joining());
    }

    @Override
    public void resumed(Stall stall) {
        long millis = TimeUnit.NANOSECONDS.toMillis(stall.nanos());
        queue.add(
                Level.INFO,
                () ->
                        "the stage %s of %s continues after %d ms"
                                .formatted(stall.stage(), names.of(self), millis));
    }
}
