package io.jangada.node.internal.queue;

import io.jangada.node.Reason;
import io.jangada.node.internal.runtime.Agent;
import io.jangada.node.internal.runtime.Clock;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Ends the waits of callers when the driver cannot: a listener or a callback blocks the Raft
 * thread, or that thread has ended and closing waits for the state machine. It only answers
 * callers, so a proposal may still be applied. It sleeps while the member has no requests.
 */
public final class RequestWatchdog implements Agent {
    /** The time between two turns while the member has requests. */
    static final long PERIOD_NANOS = 1_000_000_000L;

    private final Clock clock;
    private final long requestTimeoutNanos;
    private final long restingNanosMin;
    private final PendingProposals<?> proposals;
    private final PendingReads reads;
    private final List<RequestQueue<?>> queues;
    private final Set<Consumer<Reason>> tracked = ConcurrentHashMap.newKeySet();
    private final Runnable wake;
    private volatile boolean alerted;
    private volatile boolean asleep;
    private volatile boolean driverTurned = true;
    private volatile boolean closing;
    private long driverSeenAtNanos;
    private boolean hadRequests;

    /** Whether the driver has no turn due soon, as in a quiet group. */
    private volatile boolean driverResting;

    public RequestWatchdog(
            Clock clock,
            long requestTimeoutNanos,
            PendingProposals<?> proposals,
            PendingReads reads,
            List<RequestQueue<?>> queues,
            Runnable wake) {
        this.wake = wake;
        this.clock = clock;
        this.requestTimeoutNanos = requestTimeoutNanos;
        this.restingNanosMin = requestTimeoutNanos / 2;
        this.proposals = proposals;
        this.reads = reads;
        this.queues = queues;
        this.driverSeenAtNanos = clock.now();
    }

    /** Raft thread. */
    public void onDriverTurn() {
        if (!driverTurned) {
            driverTurned = true;
        }
    }

    /** Raft thread. */
    public void onDriverSleeps(long nanos) {
        boolean resting = nanos >= restingNanosMin;
        if (resting != driverResting) {
            driverResting = resting;
        }
    }

    /** Covers a request that only the driver holds, and returns it. Any thread. */
    public <O> CompletableFuture<O> track(
            CompletableFuture<O> request, Function<Reason, O> failure) {
        Consumer<Reason> fail = why -> request.complete(failure.apply(why));
        tracked.add(fail);
        var _ = request.whenComplete((outcome, thrown) -> tracked.remove(fail));
        alert();
        return request;
    }

    /**
     * Asks for a turn within one period, after a request was queued. It allocates nothing. Any
     * thread.
     */
    public void alert() {
        if (!alerted) {
            alerted = true;
            if (asleep) {
                wake.run();
            }
        }
    }

    /** Announces that the driver is about to end. Any thread. */
    public void onClosing() {
        closing = true;
    }

    @Override
    public boolean doWork() {
        long now = clock.now();
        if (driverTurned) {
            driverTurned = false;
            // The driver has failed such reads, unless one's callback holds up the rest of its
            // batch.
            reads.abandon(driverSeenAtNanos - PERIOD_NANOS, Reason.TIMED_OUT);
            driverSeenAtNanos = now;
        } else if (closing) {
            queues.forEach(RequestQueue::stop);
            abandon(Long.MAX_VALUE, Reason.STOPPED);
        } else if (driverResting && !hadRequests) {
            driverSeenAtNanos = now; // It has had no reason for a turn.
        } else if (now - driverSeenAtNanos >= requestTimeoutNanos) {
            queues.forEach(queue -> queue.expire(now));
            abandon(now, Reason.TIMED_OUT);
        }
        // In this order, a concurrent alert is either seen here or finds the watchdog asleep.
        asleep = true;
        hadRequests = hasRequests();
        if (alerted || hadRequests) {
            asleep = false;
            alerted = false;
        }
        return false;
    }

    @Override
    public long patience(long usualNanos) {
        return asleep ? usualNanos : Math.min(usualNanos, PERIOD_NANOS);
    }

    /** Reads come first, because the callback of a read may queue a query or a proposal. */
    private boolean hasRequests() {
        return reads.hasUnanswered()
                || proposals.hasUnanswered()
                || !tracked.isEmpty()
                || queues.stream().anyMatch(queue -> queue.size() > 0);
    }

    private void abandon(long now, Reason why) {
        proposals.abandon(now, why);
        reads.failNew(why);
        reads.abandon(now, why);
        List.copyOf(tracked).forEach(fail -> fail.accept(why));
    }
}
