package io.jangada.node.internal.member;

import io.jangada.node.SessionOutcome;

/** Gets the outcome of each command of {@link NodeRuntime#proposeInOrder}, once. */
@FunctionalInterface
public interface OrderedListener<R> {
    /**
     * Runs on the caller's thread or on any of the member's, and must neither block nor throw.
     *
     * @param position 0 for the first command
     */
    void onOutcome(int position, SessionOutcome<R> outcome);
}
