package io.jangada.node.internal.observe;

import io.jangada.node.session.RequestId;

/**
 * Lets a simulation see which requests take effect; see {@link
 * io.jangada.node.internal.member.Member}.
 */
@FunctionalInterface
public interface SessionObserver {
    /**
     * Called on the apply thread after the state machine has applied the command of {@code request}
     * at log index {@code index}, and not for a retry or a rejected request.
     */
    void executed(long index, RequestId request);
}
