package io.jangada.embedded;

import org.jspecify.annotations.Nullable;

/**
 * Receives a member's events; see {@link RaftNode#addListener}.
 *
 * <p>The member's executor calls a listener with one event at a time, in the order of the events. A
 * listener may block and may call the {@link RaftNode}; that delays only its own later events. An
 * exception is logged. If 1,024 events are waiting, the listener skips to the latest role and the
 * latest membership, but it never misses a removal or a failure.
 */
public interface RaftListener {
    /**
     * This member has become the leader, and has applied every command of earlier terms. It leads
     * until the next call of this method, {@link #onFollowing} or {@link #onNoLeader}.
     *
     * <p>Another member may already lead by the time of the call. Give {@code term} to external
     * systems as a fencing token.
     */
    default void onLeading(long term) {}

    /** Another member leads. */
    default void onFollowing(long leader, long term) {}

    /** This member knows no leader. It also ends the role of a member that stops for any reason. */
    default void onNoLeader() {}

    /**
     * A change of the members or their addresses is committed. A member that starts reports its
     * initial membership, and the changes in its log again.
     */
    default void onMembershipChanged(Membership membership) {}

    /** The cluster has removed this member. Close it; its directory can then be deleted. */
    default void onRemoved() {}

    /**
     * The state machine threw {@code cause} when it applied the command at {@code index}. {@link
     * #onFailed} follows. The command is committed; once the member is closed, {@link
     * OfflineTools#readCommand} returns it.
     */
    default void onApplyFailed(long index, Throwable cause) {}

    /**
     * This member has stopped, because a write or fsync failed, the state machine threw, or its
     * directory has lost data. Close it.
     *
     * @param reason one line that says what failed
     * @param cause the exception behind the failure, if there is one
     */
    default void onFailed(String reason, @Nullable Throwable cause) {}
}
