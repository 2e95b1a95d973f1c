package io.jangada.embedded;

import org.jspecify.annotations.Nullable;

/**
 * Receives the events of all replicas of a host; see {@link RaftHostBuilder#listener}.
 *
 * <p>The host's executor calls it with one event at a time, in the order of the events, and may do
 * so before {@link RaftHostBuilder#start} has returned and after {@link RaftHost#close} has. It may
 * block and may call the host; that delays only its own later events. An exception is logged. If
 * 1,024 events or more are waiting, it may skip to each group's latest start or stop and its latest
 * change of leadership, but it never misses the latest failure or removal.
 *
 * @param <R> the result type of the state machines
 */
public interface RaftHostListener<R> {
    /** A replica was created, restored, moved here or reopened. It may still have to catch up. */
    default void onReplicaStarted(long group, RaftNode<R> replica) {}

    /** A replica that had started was closed, by itself, with its host or for its removal. */
    default void onReplicaStopped(long group) {}

    /**
     * A replica could not be opened, or has stopped because it {@linkplain RaftListener#onFailed
     * has failed}. This takes the place of {@link #onReplicaStopped}.
     */
    default void onReplicaFailed(long group, String reason, @Nullable Throwable cause) {}

    /**
     * A replica that had stopped or failed was deleted from this host, by a move or with its group.
     */
    default void onReplicaRemoved(long group) {}

    /** A replica {@linkplain RaftListener#onLeading has become the leader} in {@code term}. */
    default void onLeadershipGained(long group, RaftNode<R> replica, long term) {}

    /** A replica has stopped leading. This also precedes the stop or the failure of a leader. */
    default void onLeadershipLost(long group) {}
}
