package io.jangada.node;

import io.jangada.node.session.ResultCodec;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

/**
 * The application state that Raft replicates. Implement {@link #apply}, and also {@link #snapshot}
 * and {@link #restorer} unless the log may grow forever.
 *
 * <h2>Determinism</h2>
 *
 * <p>Every member applies the same commands in the same order and must reach the same state. A
 * command's effect may depend only on the command, its index and the commands before it: not on a
 * clock, random numbers or hash iteration order.
 *
 * <h2>Threads</h2>
 *
 * <p>The member's apply thread calls every method of this interface and of the {@link Loader}, so
 * they never run concurrently. A slow call delays this member's proposals and reads, but not its
 * heartbeats or elections. Two things do run concurrently with those calls:
 *
 * <ul>
 *   <li>{@link Image#next} on a snapshot that {@link #snapshot} returned earlier. The snapshot
 *       thread calls it, or the application after {@link Node#snapshot}.
 *   <li>The application's own reads, on its own threads, typically after {@link Node#read}. The
 *       member does not lock the state machine, so it must publish its state safely, at the latest
 *       in {@link #applied}.
 * </ul>
 *
 * <h2>Restarts and failures</h2>
 *
 * <p>Give each new {@link Node} a state machine in its initial state. The member restores its
 * newest snapshot and applies the committed commands after it again, so the state machine needs no
 * storage of its own, and any external side effect of a command is repeated. A {@link
 * DurableStateMachine} keeps its state across restarts instead.
 *
 * <p>If {@link #snapshot} or its {@link Image} throws, the member reports that, keeps its log and
 * tries again after a pause. An exception from any other method stops the member; see {@link
 * Stop#fatal}.
 *
 * @param <R> the result of a command, which is delivered to its proposer
 */
public interface StateMachine<R> {
    /**
     * Applies one committed command that this member proposed, and returns the result for {@link
     * Outcome.Applied}. By default it is also called for all other commands; see {@link
     * #applyWithoutResult}.
     *
     * <p>Report an invalid command through the result. An exception would stop every member, since
     * all of them apply the command, and would do so again after each restart.
     *
     * @param index the command's log index. Indexes increase but have gaps, because the state
     *     machine does not see Raft's own entries or duplicates
     */
    R apply(long index, Bytes command);

    /**
     * Applies one committed command whose result no caller waits for: another member proposed it,
     * or this member replays it after a restart. The apply thread calls this in place of {@link
     * #apply}. A machine whose results are expensive overrides it to skip building them; the state
     * must change exactly as in {@code apply}. It is not called for a command in a {@linkplain
     * #resultCodec session}, whose result every member caches.
     */
    default void applyWithoutResult(long index, Bytes command) {
        var _ = apply(index, command);
    }

    /**
     * Returns the codec with which the cluster caches results for the retries of {@linkplain
     * Node#openSession client sessions}, or null (the default) to turn sessions off. Called once,
     * on the thread that creates the member.
     *
     * <p>Give every member the codec before the first session is opened: a member without one stops
     * when it meets a session in the log or in a snapshot. In a session, {@link #apply} runs on
     * every member and must return equal results. A state machine that wraps another must forward
     * this method.
     */
    default @Nullable ResultCodec<R> resultCodec() {
        return null;
    }

    /**
     * Called when the {@linkplain ClusterVersion cluster version} rises: between two commands, at
     * the same log position on every member. It is also called after {@link Loader#end}, with the
     * snapshot's version, unless that is {@link ClusterVersion#INITIAL}. From this call on, the
     * state machine may use the behavior and the snapshot format of {@code version}.
     */
    default void clusterVersionRaised(int version) {}

    /**
     * Does a small, bounded piece of background work, such as freeing memory. The apply thread
     * calls this between batches of commands, and about twice a second while the member is idle.
     * Members call it at different times, so it must not change the replicated state.
     *
     * @return true if more work is ready, in which case the next call follows without a pause
     * @see DurableStateMachine#needsMaintenance
     */
    default boolean maintain() {
        return false;
    }

    /**
     * Called after each batch of log entries and after a restore, before the proposals and reads
     * that wait for them complete. Publish the new state to reader threads here. Batch boundaries
     * differ between members, so this must not change the replicated state.
     *
     * @param index the log index up to which everything is applied
     */
    default void applied(long index) {}

    /**
     * Returns how long proposals may wait for the previous batch to commit, so that they form a
     * larger one, in nanoseconds; 0 disables the wait. Use it when each call of {@link #applied} is
     * expensive, however small the batch, or while the machine is short of CPU.
     *
     * <p>The wait counts from the previous batch, and is capped at {@link Config#tick}. Only the
     * leader's value counts. A batch of 64 commands is sent at once, and a caller that is alone
     * never waits. Called after each batch; the value need not be deterministic and may differ
     * between members.
     */
    default long linger() {
        return 0;
    }

    /**
     * Captures the current state, between two commands. No command is applied during this call, so
     * it should only take a copy or an immutable view, and leave serialization to {@link
     * Image#next}, which runs on another thread while commands are applied again. The member may
     * close a snapshot without reading it.
     *
     * @return the snapshot, or null (the default) if this state machine does not support snapshots,
     *     in which case the log is never compacted
     */
    default @Nullable Image snapshot() {
        return null;
    }

    /**
     * Returns the approximate size of a snapshot taken now, in bytes, or 0 (the default) if it is
     * unknown. The member uses it to avoid rewriting a large snapshot after a few small commands,
     * and to judge whether a snapshot fits on the disk. It is called often, so it must be cheap,
     * and it should depend only on the replicated state.
     */
    default long snapshotBytes() {
        return 0;
    }

    /**
     * Says whether a member whose disk is full may take {@code command}, so that clients can make
     * room. By default it takes none.
     *
     * <p>The proposing thread calls this, and only on a full disk. It must be thread-safe and must
     * not throw, whatever the bytes are. The answer need not be the same on all members.
     */
    default SpaceEffect spaceEffect(Bytes command) {
        return SpaceEffect.GROWS;
    }

    /**
     * Starts restoring a snapshot that {@link #snapshot} produced on this or another member. The
     * snapshot replaces the whole state at {@link Loader#end}, and no command is applied until
     * then. Called at startup before the first command, and later if this member falls so far
     * behind that the leader has compacted the entries it needs.
     *
     * @throws UnsupportedOperationException by default
     */
    default Loader restorer() {

        throw new UnsupportedOperationException(
                getClass().getName()
                        + " cannot restore a snapshot; implement StateMachine.restorer()");
    }
}
