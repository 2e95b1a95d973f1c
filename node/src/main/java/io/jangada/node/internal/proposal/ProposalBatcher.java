package io.jangada.node.internal.proposal;

import io.jangada.node.StateMachine;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.raft.Message;

import java.util.ArrayList;
import java.util.List;

/**
 * Delays proposals so that they commit in larger batches (group commit), if the state machine asks
 * for it through {@link StateMachine#linger}. A batch costs the same fsyncs, messages and apply
 * calls as a single command (Raft thesis §10.2.2). To the protocol the commands merely arrive
 * later. Owned by the driver.
 *
 * <p>A client that waits for each result before its next proposal would be slowed down for nothing.
 * Its command arrives soon after a batch, and no more follow. A delay therefore counts as useless
 * unless a command joins in its second half, and several useless delays in a row suspend batching
 * for a while.
 *
 * <p>On a host whose drivers wait for their turns, pipelining only multiplies the turns. A leader
 * there also delays a small batch until the previous one has committed, like Nagle's algorithm.
 *
 * <p>The driver wakes by itself when a delay ends, so proposals that arrive meanwhile do not wake
 * it.
 */
public final class ProposalBatcher {
    /** A batch with this many commands, or with this many forwarded bytes, is released at once. */
    static final int FULL_BATCH_COMMANDS = 64;

    static final int FULL_BATCH_BYTES = 1 << 16;

    static final int USELESS_DELAYS_MAX = 4;

    /** How long batching is suspended after too many useless delays in a row. */
    static final long SUSPENSION_NANOS = 2_000_000_000L;

    private final List<DriverInbox.FrameReceived> forwards = new ArrayList<>();
    private int forwardedCommands;
    private long forwardedBytes;

    /** When the last batch was released. The next one is due one interval later. */
    private long lastBatchNanos;

    private long intervalNanos;

    /** How long after the last batch the next one may wait for its commit. */
    private long commitWaitNanos;

    /** The number of commands that the last check held back. */
    private int delayedCommands;

    /**
     * Whether the last check fell within a delay, so that the driver must check again at its end.
     */
    private boolean lingering;

    private boolean forwardedSinceCheck;
    private boolean delayed;
    private boolean joinedLate;
    private int uselessDelays;
    private long lastDelayNanos;

    /** Sets the longest wait for the last batch to commit; 0 once it has, or to pipeline. */
    void setCommitWait(long nanos) {
        commitWaitNanos = nanos;
    }

    private long delayNanos() {
        return Math.max(intervalNanos, commitWaitNanos);
    }

    /**
     * Holds a Forward message for the next batch while batching is active. Returns whether it did.
     */
    public boolean tryHold(DriverInbox.FrameReceived received) {
        if (delayNanos() == 0 || !(received.frame().message() instanceof Message.Forward forward)) {
            return false;
        }
        forwards.add(received);
        forwardedSinceCheck = true;
        // An empty Forward also takes memory.
        forwardedCommands += Math.max(1, forward.sizes().count());
        forwardedBytes += forward.sizes().total();
        return true;
    }

    /**
     * Returns whether the held Forward messages and this member's own commands should be released
     * now.
     *
     * @param localCommands the number of this member's unsent commands
     * @param newestLocalNanos when the newest of them was proposed, which may be well before this
     *     check
     */
    public boolean checkDue(long now, int localCommands, long newestLocalNanos) {
        int count = localCommands + forwardedCommands;
        // Count only new commands, not those that the leader did not accept from an earlier batch.
        if (count > delayedCommands
                && (forwardedSinceCheck || newestLocalNanos - lastBatchNanos >= 0)) {
            long remainingNanos = remainingNanos(forwardedSinceCheck ? now : newestLocalNanos);
            delayed |= remainingNanos > 0;
            joinedLate |=
                    (delayedCommands > 0 || localCommands > 1) && remainingNanos < delayNanos() / 2;
        }
        forwardedSinceCheck = false;
        if (count > 0
                && (remainingNanos(now) <= 0
                        || count >= FULL_BATCH_COMMANDS
                        || forwardedBytes >= FULL_BATCH_BYTES)) {
            return true;
        }
        delayedCommands = count;
        return false;
    }

    /**
     * Releases the batch that is due, and starts the delay for the next one.
     *
     * @return the held Forward messages, in arrival order
     */
    public List<DriverInbox.FrameReceived> release(long now, long lingerNanos) {
        if (delayed) {
            uselessDelays = joinedLate ? 0 : uselessDelays + 1;
            lastDelayNanos = now;
        } else if (now - lastDelayNanos >= SUSPENSION_NANOS) {
            uselessDelays = 0;
        }
        lastBatchNanos = now;
        intervalNanos = uselessDelays < USELESS_DELAYS_MAX ? lingerNanos : 0;
        delayedCommands = 0;
        delayed = false;
        joinedLate = false;
        List<DriverInbox.FrameReceived> held =
                forwards.isEmpty() ? List.of() : List.copyOf(forwards);
        forwards.clear();
        forwardedCommands = 0;
        forwardedBytes = 0;
        return held;
    }

    /**
     * Ends a check by noting whether the driver must wake at {@link #nanosUntilDue}. Returns how
     * many more commands may arrive until then without waking it.
     */
    public int armTimer(long now) {
        lingering = remainingNanos(now) > 0;
        return lingering ? FULL_BATCH_COMMANDS - 1 - delayedCommands : 0;
    }

    /** Returns the time until the delay ends, or {@link Long#MAX_VALUE} if there is no delay. */
    public long nanosUntilDue(long now) {
        return lingering ? remainingNanos(now) : Long.MAX_VALUE;
    }

    private long remainingNanos(long now) {
        return delayNanos() == 0 ? 0 : delayNanos() - (now - lastBatchNanos);
    }
}
