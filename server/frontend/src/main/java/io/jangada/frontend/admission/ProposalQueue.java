package io.jangada.frontend.admission;

import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.CallSlot;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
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
public final class ProposalQueue<W extends ProposalQueue.Write> {
    /** The longest wait, also for a call without a timeout. */
    public static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** The queue's length, of which a call gets its {@link CallSlot#shareOf share}. */
    static final int WAITERS_MAX = 64;

    /** Each new batch also advances the queue, so no write overtakes it between two polls. */
    static final long POLL_MILLIS = 20;

    /** Owned by the thread that has taken it from the queue, or that reports its attempt. */
    public abstract static class Write {
        long startNanos;
        long dueNanos;
        long pauseNanos;

        protected Write() {}

        protected abstract CallMemory memory();

        protected abstract ScheduledExecutorService eventLoop();

        /** Ends the write, which overload has left without effect. Any thread. */
        protected abstract void refuse();
    }

    private final Consumer<List<W>> propose;
    private final BooleanSupplier nodeBusy;
    private final LongSupplier nanoClock;

    // Written under this object's lock.
    private final ArrayDeque<W> waiters = new ArrayDeque<>();
    private volatile boolean hasWaiters;

    /**
     * @param propose makes one attempt for each write, on any thread
     */
    public ProposalQueue(
            Consumer<List<W>> propose, BooleanSupplier nodeBusy, LongSupplier nanoClock) {
        this.propose = propose;
        this.nodeBusy = nodeBusy;
        this.nanoClock = nanoClock;
    }

    /** Proposes new writes together, except those that wait. */
    public void submit(List<W> writes) {
        if (hasWaiters) {
            advance();
        }
        long nowNanos = nanoClock.getAsLong();
        for (W write : writes) {
            write.startNanos = nowNanos;
            write.dueNanos = nowNanos;
        }
        propose.accept(
                nodeBusy.getAsBoolean()
                        ? writes.stream().filter(write -> !tryWait(write)).toList()
                        : writes);
    }

    /**
     * Queues a write whose attempt was refused as busy, or returns false if it may not wait.
     *
     * <p>A node that has room can still refuse: another write was faster, the write is too large
     * for that room, or the leader is busy. The pauses between such attempts double.
     */
    public boolean tryWaitAgain(W write) {
        write.dueNanos = nanoClock.getAsLong() + write.pauseNanos;
        write.pauseNanos =
                Math.max(2 * write.pauseNanos, TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        return tryWait(write);
    }

    private boolean tryWait(W write) {
        long share = write.memory().slot().shareOf(WAITERS_MAX);
        boolean added = share > 0 && tryAdd(write, share);
        if (added) {
            schedulePoll(write);
        }
        return added;
    }

    private void advance() {
        while (hasWaiters && !nodeBusy.getAsBoolean()) {
            W next = takeFirstDue();
            if (next == null) {
                return;
            }
            if (mayWait(next)) {
                propose.accept(List.of(next));
            } else {
                next.refuse();
            }
        }
    }

    private boolean mayWait(W write) {
        return write.memory().slot().mayWait()
                && nanoClock.getAsLong() - write.startNanos < WAIT_NANOS_MAX;
    }

    private void schedulePoll(W write) {
        Future<?> _ =
                write.eventLoop().schedule(() -> poll(write), POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void poll(W write) {
        advance();
        if (!mayWait(write) && remove(write)) {
            write.refuse();
        } else if (contains(write)) {
            schedulePoll(write);
        }
    }

    private synchronized boolean tryAdd(W write, long share) {
        if (waiters.size() >= share) {
            return false;
        }
        hasWaiters = true;
        return waiters.add(write);
    }

    private synchronized @Nullable W takeFirstDue() {
        long nowNanos = nanoClock.getAsLong();
        W first =
                waiters.stream()
                        .filter(write -> nowNanos - write.dueNanos >= 0)
                        .findFirst()
                        .orElse(null);
        waiters.remove(first);
        hasWaiters = !waiters.isEmpty();
        return first;
    }

    private synchronized boolean remove(W write) {
        return waiters.remove(write);
    }

    private synchronized boolean contains(W write) {
        return waiters.contains(write);
    }
}
