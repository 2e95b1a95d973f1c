package io.jangada.node.internal.protocol.placement;

import io.jangada.raft.ServerId;

import java.util.function.ToIntFunction;

/**
 * The priorities of a member whose host places the leaders of many groups. With a {@code
 * Config.priority} of this type, the preferred founder of a new group campaigns at once.
 */
public interface LeaderPreference extends ToIntFunction<ServerId> {
    /** Whether this member should lead only if no other can. */
    boolean declinesLeadership();

    /** Whether the host is too busy with its start to take over from a leader. It may campaign. */
    default boolean isStarting() {
        return false;
    }
}
