package io.jangada.node;

import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

/**
 * Repairs a {@linkplain DurableStateMachine#damage damaged} state with copies of its unreadable
 * parts, while the member serves. Any peer may supply a part, also one that is damaged elsewhere or
 * has applied more or fewer entries. A request must therefore name data that never changes, such as
 * one version of a record. The state machine defines the bytes of requests and patches; keep each
 * below 1 MiB.
 *
 * <p>The apply thread calls all methods, between two batches and never during a restore.
 */
public interface Patcher {
    /**
     * Names the parts that this member needs now; null if there are none. The member asks one peer
     * after another. If the request stays the same for ten election timeouts, it also looks for a
     * whole snapshot. This is called after each {@link StateMachine#maintain}, so it must be cheap.
     */
    @Nullable Bytes request();

    /**
     * Returns what this member can read of a peer's request; null for nothing. This is also called
     * after a command has {@linkplain DurableStateMachine#isCausedByDamage failed on damage}.
     */
    @Nullable Bytes read(Bytes request);

    /** Stores a peer's patch. It may be a duplicate, or the response to an earlier request. */
    void apply(Bytes patch);

    /**
     * Whether the repair is advancing without a peer, for example in a search for unreadable parts.
     * The member asks for no snapshot meanwhile.
     */
    boolean isWorking();
}
