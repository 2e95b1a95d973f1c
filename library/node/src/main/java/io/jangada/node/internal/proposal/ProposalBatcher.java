package io.jangada.node.internal.proposal;

import io.jangada.node.StateMachine;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.raft.Message;

import java.util.ArrayList;
import java.util.List;

/**
 * Holds proposals so that they commit in larger batches. A batch costs the same fsyncs, messages
 * and apply calls as a single command (Raft thesis §10.2.2). To the protocol the commands merely
 * arrive later. Owned by the driver.
 *
 * <p>A leader <em>lingers</em> while the previous batch is in flight, like Nagle's algorithm. That
 * wait has a limit, which is 0 unless the state machine asks for batches through {@link
 * StateMachine#linger}, or the drivers of a host wait for their turns. A slow network or disk is
 * thus still pipelined.
 *
 * <p>After a <em>burst</em> of completions, any member waits until as many new proposals have
 * arrived, like PostgreSQL's {@code commit_delay}. Callers that propose again when they get their
 * result would otherwise split each batch into ever smaller ones.
 *
 * <p>The commit or the end of the wait wakes the driver, so proposals that arrive meanwhile do not.
 */
public final class ProposalBatcher {
    /** A batch with this many commands, or with this many forwarded bytes, does not linger. */
    static final int FULL_BATCH_COMMANDS = 64;

    static final int FULL_BATCH_BYTES = 1 << 16;

    /** A few callers gain more from a low latency. */
    public static final int BURST_COMMANDS_MIN = 8;

    /** From this size on, a batch's fixed cost matters little, and pipelining more. */
    public static final int BURST_COMMANDS_MAX = 256;

    public static final long BURST_NANOS_MAX = 300_000;

    private List<DriverInbox.FrameReceived> forwards = new ArrayList<>();
    private int forwardedCommands;
    private long forwardedBytes;

    /** The number of commands that the last check held back, and since when it holds any. */
    private int heldCommands;

    private long firstHeldNanos;
    private long lastBatchNanos;
    private long completed;
    private long completedAtLastBatch;

    /** The size at which a batch leaves, or 0 if there is no wait; and the end of that wait. */
    private int awaitedCommands;

    private long dueNanos;

    boolean hasForwards() {
        return !forwards.isEmpty();
    }

    /** Holds a Forward message for the next batch. */
    void hold(DriverInbox.FrameReceived received, Message.Forward forward) {
        forwards.add(received);
        // An empty Forward also takes memory.
        forwardedCommands += Math.max(1, forward.sizes().count());
        forwardedBytes += forward.sizes().total();
    }

    /**
     * Returns whether the held Forward messages and this member's own commands should leave.
     *
     * @param completedCount how many proposals that were submitted one by one have been applied
     * @param lingerNanos see {@link #planWait}
     */
    boolean checkDue(long now, int ownCommands, long completedCount, long lingerNanos) {
        if (heldCommands == 0) {
            firstHeldNanos = now;
        }
        heldCommands = ownCommands + forwardedCommands;
        completed = completedCount;
        planWait(now, lingerNanos);
        return heldCommands > 0
                && (heldCommands >= awaitedCommands || forwardedBytes >= FULL_BATCH_BYTES);
    }

    /**
     * Decides what the next batch waits for.
     *
     * @param lingerNanos how long after the last batch it may wait for a commit; 0 to pipeline
     */
    void planWait(long now, long lingerNanos) {
        long lingerLeft = lingerNanos == 0 ? 0 : lingerNanos - (now - lastBatchNanos);
        awaitedCommands = lingerLeft > 0 ? FULL_BATCH_COMMANDS : 0;
        dueNanos = now + lingerLeft;
        int burst = (int) Math.min(completed - completedAtLastBatch, BURST_COMMANDS_MAX);
        long burstLeft = BURST_NANOS_MAX - (now - firstHeldNanos);
        if (burst >= BURST_COMMANDS_MIN
                && heldCommands > 0
                && heldCommands < burst
                && burstLeft > 0) {
            awaitedCommands = Math.max(awaitedCommands, burst);
            dueNanos = now + (lingerLeft > 0 ? Math.min(lingerLeft, burstLeft) : burstLeft);
        }
    }

    /** Releases the batch that is due, and returns its Forward messages in arrival order. */
    List<DriverInbox.FrameReceived> release(long now) {
        lastBatchNanos = now;
        completedAtLastBatch = completed;
        heldCommands = 0;
        if (forwards.isEmpty()) {
            return List.of();
        }
        List<DriverInbox.FrameReceived> held = forwards;
        forwards = new ArrayList<>(held.size());
        forwardedCommands = 0;
        forwardedBytes = 0;
        return held;
    }

    /** How many more commands may arrive until {@link #nanosUntilDue} without waking the driver. */
    int wakeThreshold() {
        return awaitedCommands == 0 ? 0 : awaitedCommands - 1 - heldCommands;
    }

    /** Returns the time until the wait ends, or {@link Long#MAX_VALUE} if there is none. */
    long nanosUntilDue(long now) {
        return awaitedCommands == 0 ? Long.MAX_VALUE : dueNanos - now;
    }
}
