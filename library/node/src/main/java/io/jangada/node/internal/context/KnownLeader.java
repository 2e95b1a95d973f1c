package io.jangada.node.internal.context;

import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

/** The leader that the protocol last announced. Owned by the driver. */
public final class KnownLeader {
    private final ServerId self;
    private @Nullable ServerId current;
    private @Nullable ServerId lastKnown;
    private volatile long changes;

    /** The last log index when the leader changed. A leader's own entries start there. */
    private long termStartIndex;

    public KnownLeader(ServerId self) {
        this.self = self;
    }

    public void onChanged(@Nullable ServerId leader, long lastLogIndex) {
        current = leader;
        termStartIndex = lastLogIndex;
        if (leader != null && !leader.equals(lastKnown)) {
            lastKnown = leader;
            changes = changes() + 1;
        }
    }

    public @Nullable ServerId id() {
        return current;
    }

    public boolean isSelf() {
        return self.equals(current);
    }

    /** Whether this member leads and has applied all entries of earlier terms. */
    public boolean isSelfAndCaughtUp(long appliedIndex) {
        return isSelf() && appliedIndex >= termStartIndex;
    }

    /** Whether a leader is known, and this member has applied an entry that came after it. */
    public boolean isEstablished(long appliedIndex) {
        return current != null && appliedIndex > termStartIndex;
    }

    /** Any thread. */
    public long changes() {
        return changes;
    }
}
