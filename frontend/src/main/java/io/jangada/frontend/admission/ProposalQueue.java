package io.jangada.frontend.admission;

import io.jangada.frontend.memory.CallMemory;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Lets the writes of connections with few calls wait while the node is busy, and proposes them
 * ahead of all later writes. The node refuses the others at once. Thread-safe.
 */
public final class ProposalQueue {
    /** The longest wait, also for a call without a timeout. */
    public static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** The queue's length, of which a call gets its {@link CallMemory#shareOf share}. */
    static final int WAITERS_MAX = 64;

    /** Each new write also advances the queue, so no write overtakes it between two polls. */
    static final long POLL_MILLIS = 20;

    private final BooleanSupplier nodeBusy;
    private final LongSupplier nanoClock;

    // Written under this object's lock.
    private final ArrayDeque<Write<?>> waiters = new ArrayDeque<>();
    private volatile boolean hasWaiters;

    public ProposalQueue(BooleanSupplier nodeBusy, LongSupplier nanoClock) {
        this.nodeBusy = nodeBusy;
        this.nanoClock = nanoClock;
    }

    /**
     * Proposes a write now or after a wait.
     *
     * @param propose makes one attempt, on any thread, and reports its outcome
     * @param busy the outcome of an attempt that overload has left without effect
     * @param onOutcome is called exactly once
     */
    public <T> void submit(
            CallMemory call,
            ScheduledExecutorService eventLoop,
            Consumer<Consumer<T>> propose,
            T busy,
            Consumer<T> onOutcome) {
        advance();
        if (call.shareOf(WAITERS_MAX) == 0) {
            propose.accept(onOutcome);
            return;
        }
        Write<T> write = new Write<>(call, eventLoop, propose, busy, onOutcome);
        if (!nodeBusy.getAsBoolean() || !write.tryWait()) {
            write.attempt();
        }
    }

    private void advance() {
        while (hasWaiters && !nodeBusy.getAsBoolean()) {
            Write<?> next = takeFirstDue();
            if (next == null) {
                return;
            }
            next.resume();
        }
    }

    private synchronized boolean tryAdd(Write<?> write) {
        if (waiters.size() >= write.call.shareOf(WAITERS_MAX)) {
            return false;
        }
        hasWaiters = true;
        return waiters.add(write);
    }

    private synchronized @Nullable Write<?> takeFirstDue() {
        long nowNanos = nanoClock.getAsLong();
        Write<?> first =
                waiters.stream()
                        .filter(write -> nowNanos - write.dueNanos >= 0)
                        .findFirst()
                        .orElse(null);
        waiters.remove(first);
        hasWaiters = !waiters.isEmpty();
        return first;
    }

    private synchronized boolean remove(Write<?> write) {
        return waiters.remove(write);
    }

    private synchronized boolean contains(Write<?> write) {
        return waiters.contains(write);
    }

    /** Owned by the thread that has taken it from the queue, or that reports its attempt. */
    private final class Write<T> {
        private final CallMemory call;
        private final ScheduledExecutorService eventLoop;
        private final Consumer<Consumer<T>> propose;
        private final T busy;
        private final Consumer<T> onOutcome;
        private final long startNanos = nanoClock.getAsLong();
        private long dueNanos = startNanos;
        private long pauseNanos;

        Write(
                CallMemory call,
                ScheduledExecutorService eventLoop,
                Consumer<Consumer<T>> propose,
                T busy,
                Consumer<T> onOutcome) {
            this.call = call;
            this.eventLoop = eventLoop;
            this.propose = propose;
            this.busy = busy;
            this.onOutcome = onOutcome;
        }

        void attempt() {
            propose.accept(outcome -> {
                if (!busy.equals(outcome) || !tryWaitAgain()) {
                    onOutcome.accept(outcome);
                }
            });
        }

        /**
         * A node that has room can still refuse: another thread was faster, the write is too large
         * for that room, or the leader is busy. The pauses between such attempts double.
         */
        private boolean tryWaitAgain() {
            dueNanos = nanoClock.getAsLong() + pauseNanos;
            pauseNanos = Math.max(2 * pauseNanos, TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
            return tryWait();
        }

        boolean tryWait() {
            boolean added = tryAdd(this);
            if (added) {
                schedulePoll();
            }
            return added;
        }

        void resume() {
            if (mayWait()) {
                attempt();
            } else {
                onOutcome.accept(busy);
            }
        }

        private boolean mayWait() {
            return call.mayWait() && nanoClock.getAsLong() - startNanos < WAIT_NANOS_MAX;
        }

        private void schedulePoll() {
            Future<?> _ = eventLoop.schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
        }

        private void poll() {
            advance();
            if (!mayWait() && remove(this)) {
                onOutcome.accept(busy);
            } else if (contains(this)) {
                schedulePoll();
            }
        }
    }
}
