package io.jangada.node.internal.proposal;

import io.jangada.node.StateMachine;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.raft.Message;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Holds a leader's proposals while the previous batch is in flight, like Nagle's algorithm, so that
 * they commit in larger batches. A batch costs the same fsyncs, messages and apply calls as a
 * single command (Raft thesis §10.2.2). To the protocol the commands merely arrive later. Owned by
 * the driver.
 *
 * <p>The wait has a limit, which is 0 unless the state machine asks for batches through {@link
 * StateMachine#linger}, or the drivers of a host wait for their turns. A slow network or disk is
 * thus still pipelined. Apart from that, a {@link BurstDelay} may hold any member's proposals.
 *
 * <p>The commit or the end of the wait wakes the driver, so proposals that arrive meanwhile do not.
 */
public final class ProposalBatcher {
    /** A batch with this many commands, or with this many forwarded bytes, is released at once. */
    static final int FULL_BATCH_COMMANDS = 64;

    static final int FULL_BATCH_BYTES = 1 << 16;

    private final List<DriverInbox.FrameReceived> forwards = new ArrayList<>();
    private final BurstDelay burst = new BurstDelay();
    private int forwardedCommands;
    private long forwardedBytes;

    /** The number of commands that the last check held back. */
    private int heldCommands;

    private long lastBatchNanos;

    /** How long after the last batch the next one may wait for its commit. */
    private long waitNanosMax;

    private boolean inFlight;
    private BooleanSupplier holdsAllForwards = () -> false;

    /**
     * Whether the last check fell within a wait, so that the driver must check again at its end.
     */
    private boolean waiting;

    /** Sets the longest wait, which is 0 to pipeline, and whether there is a commit to wait for. */
    void update(long waitNanosMax, boolean inFlight) {
        this.waitNanosMax = waitNanosMax;
        this.inFlight = inFlight;
    }

    /** Holds Forward messages also without a wait, so that the leader can read the time first. */
    void setHoldsAllForwards(BooleanSupplier holds) {
        holdsAllForwards = holds;
    }

    boolean hasForwards() {
        return !forwards.isEmpty();
    }

    /**
     * Holds a Forward message for the next batch while batching is active. Returns whether it did.
     */
    public boolean tryHold(DriverInbox.FrameReceived received) {
        if ((waitNanosMax == 0 && !holdsAllForwards.getAsBoolean())
                || !(received.frame().message() instanceof Message.Forward forward)) {
            return false;
        }
        forwards.add(received);
        // An empty Forward also takes memory.
        forwardedCommands += Math.max(1, forward.sizes().count());
        forwardedBytes += forward.sizes().total();
        return true;
    }

    /**
     * Returns whether the held Forward messages and this member's own commands should leave.
     *
     * @param completedCount see {@link BurstDelay#update}
     */
    boolean checkDue(long now, int ownCommands, long completedCount) {
        heldCommands = ownCommands + forwardedCommands;
        burst.update(now, heldCommands, completedCount);
        return heldCommands > 0
                && (heldCommands >= awaitedCommands(now) || forwardedBytes >= FULL_BATCH_BYTES);
    }

    /** The size at which a batch leaves now. */
    private int awaitedCommands(long now) {
        return Math.max(
                lingerNanos(now) > 0 ? FULL_BATCH_COMMANDS : 0,
                burst.remainingNanos(now) > 0 ? burst.expectedCommands() : 0);
    }

    /** Releases the batch that is due, and returns its Forward messages in arrival order. */
    List<DriverInbox.FrameReceived> release(long now) {
        lastBatchNanos = now;
        burst.onBatchReleased();
        heldCommands = 0;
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
    int armTimer(long now) {
        waiting = remainingNanos(now) > 0;
        return waiting ? awaitedCommands(now) - 1 - heldCommands : 0;
    }

    /** Returns the time until the wait ends, or {@link Long#MAX_VALUE} if there is none. */
    public long nanosUntilDue(long now) {
        return waiting ? remainingNanos(now) : Long.MAX_VALUE;
    }

    private long remainingNanos(long now) {
        long lingerNanos = lingerNanos(now);
        long burstNanos = burst.remainingNanos(now);
        return burstNanos > 0 && (lingerNanos <= 0 || burstNanos < lingerNanos)
                ? burstNanos
                : lingerNanos;
    }

    private long lingerNanos(long now) {
        return inFlight && waitNanosMax > 0 ? waitNanosMax - (now - lastBatchNanos) : 0;
    }
}
