package io.jangada.standby.follow;

import io.jangada.node.internal.runtime.Agent;
import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.StandbyState;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Makes a read of the standby linearizable: asks the source for its revision, and waits until the
 * store has it. The reads that arrive during one question share the next. Its turns never block.
 */
public final class SourceReadBarrier implements Agent, AutoCloseable {
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(4).toNanos();
    private static final int PENDING_MAX = 1 << 16;

    /** A connection may have broken while it was idle, or lead to a member that is down. */
    private static final int ATTEMPTS_MAX = 3;

    private static final class Read {
        final Consumer<@Nullable String> callback;
        final long deadlineNanos;
        int attempts;
        long revision;

        Read(Consumer<@Nullable String> callback, long deadlineNanos) {
            this.callback = callback;
            this.deadlineNanos = deadlineNanos;
        }
    }

    private final FollowContext context;
    private final TaskLoop loop;
    private final Runnable wake;
    private final AtomicInteger pending = new AtomicInteger();

    // Each read passes these in order. The agent's thread owns them.
    private final Deque<Read> unasked = new ArrayDeque<>();
    private final Deque<Read> asked = new ArrayDeque<>();
    private final Deque<Read> waiting = new ArrayDeque<>();
    private @Nullable SessionLink link;
    private String linkEndpoints = "";

    public SourceReadBarrier(FollowContext context, Runnable wake) {
        this.context = context;
        this.loop = new TaskLoop(context.clock(), wake);
        this.wake = wake;
    }

    /**
     * Passes null to {@code callback} once the store has all that the source had acknowledged
     * before this call, or else the reason why not. Any thread may call this, after a linearizable
     * read of the standby's own log has shown that it is not promoted.
     */
    public void await(Consumer<@Nullable String> callback) {
        if (pending.incrementAndGet() > PENDING_MAX) {
            pending.decrementAndGet();
            callback.accept("too many reads wait for the source");
        } else {
            Read read = new Read(callback, context.clock().now() + TIMEOUT_NANOS);
            loop.execute(() -> unasked.add(read));
        }
    }

    /** Called after each batch of commands, on any thread. */
    public void onApplied() {
        if (pending.get() > 0) {
            wake.run();
        }
    }

    @Override
    public boolean doWork() {
        boolean more = loop.runSome();
        StandbyState state = context.machine().state();
        if (state.phase() == StandbyState.Phase.PROMOTED && !state.isReadOnly()) {
            // The source has nothing to add any more, and may be stopped at any moment.
            endAll(null);
        }
        long revision = context.machine().store().revision();
        while (!waiting.isEmpty() && waiting.element().revision <= revision) {
            end(waiting.remove(), null);
        }
        while (isOverdue(waiting)) {
            Read read = waiting.remove();
            end(
                    read,
                    "the standby is at revision %d, and the source at %d"
                            .formatted(revision, read.revision));
        }
        if (isOverdue(asked)) {
            onFailure(StandbyException.failed("the source does not respond"));
        }
        if (asked.isEmpty() && !unasked.isEmpty()) {
            ask();
        }
        return more;
    }

    private boolean isOverdue(Queue<Read> reads) {
        return !reads.isEmpty() && context.clock().now() - reads.element().deadlineNanos >= 0;
    }

    private void ask() {
        StandbyState state = context.machine().state();
        if (context.endpoints().isEmpty() || state.phase() == StandbyState.Phase.STOPPED) {
            endAll(
                    unasked,
                    context.endpoints().isEmpty()
                            ? "this member " + FollowContext.NO_SOURCE
                            : "the standby has stopped following");
            return;
        }
        if (!context.endpoints().equals(linkEndpoints)) {
            disconnect();
            linkEndpoints = context.endpoints();
        }
        if (link == null) {
            link = new SessionLink(context, loop);
        }
        asked.addAll(unasked);
        unasked.clear();
        long ownRevision = context.machine().store().revision();
        CompletableFuture<?> _ =
                link.ask(SourceConnection::position)
                        .thenAccept(position -> {
                            SourceMonitor.requireContinuation(state.mark(), ownRevision, position);
                            asked.forEach(read -> read.revision = position.revision());
                            waiting.addAll(asked);
                            asked.clear();
                        })
                        .exceptionally(thrown -> {
                            onFailure(StandbyException.of(thrown));
                            return null;
                        });
    }

    private void onFailure(StandbyException failure) {
        disconnect();
        while (!asked.isEmpty()) {
            Read read = asked.removeLast();
            if (++read.attempts < ATTEMPTS_MAX && context.clock().now() - read.deadlineNanos < 0) {
                unasked.addFirst(read);
            } else {
                end(read, failure.reason());
            }
        }
    }

    private void disconnect() {
        if (link != null) {
            link.close();
            link = null;
        }
    }

    private void endAll(@Nullable String failure) {
        disconnect();
        List.of(unasked, asked, waiting).forEach(reads -> endAll(reads, failure));
    }

    private void endAll(Queue<Read> reads, @Nullable String failure) {
        while (!reads.isEmpty()) {
            end(reads.remove(), failure);
        }
    }

    private void end(Read read, @Nullable String failure) {
        pending.decrementAndGet();
        read.callback.accept(failure);
    }

    @Override
    public long patience(long usual) {
        Read oldest = waiting.isEmpty() ? asked.peek() : waiting.element();
        return oldest == null
                ? usual
                : Math.clamp(oldest.deadlineNanos - context.clock().now(), 0, usual);
    }

    @Override
    public void close() {
        endAll("this member is stopping");
    }
}
