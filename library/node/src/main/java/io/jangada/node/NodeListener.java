package io.jangada.node;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

/**
 * Receives a member's changes of leadership and membership; see {@link Node#addListener}.
 *
 * <p>A member is always in one of three states: {@link #leading}, {@link #following} or {@link
 * #noLeader}. Each of these calls ends the previous state and differs from it. A state that lasts
 * for less than one turn of the Raft thread is skipped. When the member is closed or fails, its
 * last state is {@code noLeader}.
 *
 * <p>The Raft thread makes the calls, one at a time and in order; once that thread has ended, the
 * thread that closes the member or the caller of {@link Node#addListener} does. A method must be
 * short and must never block, or the member misses its heartbeats. An exception is logged and
 * otherwise ignored.
 */
public interface NodeListener {
    /**
     * This member leads in {@code term} and has applied all entries of earlier terms.
     *
     * <p>This is not a lock: a leader that is cut off or paused learns late that another has been
     * elected. Pass {@code term} to external systems as a fencing token.
     */
    default void leading(long term) {}

    /** Another member leads in {@code term}. */
    default void following(ServerId leader, long term) {}

    /**
     * This member knows no leader, has been elected but has not applied the entries of earlier
     * terms yet, or has stopped.
     */
    default void noLeader() {}

    /**
     * The latest configuration that this member knows to be committed has changed; it may be a
     * joint one. A member that starts or joins can report old configurations while it catches up.
     */
    default void membershipChanged(Members members) {}
}
