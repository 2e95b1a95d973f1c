package io.jangada.node.internal.repair;

import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

/** The leader's record of the one member that may stop serving to replace its damaged state. */
final class RepairTurns {
    private final long holdNanos;

    private @Nullable ServerId holder;
    private long renewedAtNanos;

    /**
     * @param holdNanos how long a turn lasts after its holder's last request
     */
    RepairTurns(long holdNanos) {
        this.holdNanos = holdNanos;
    }

    /** Grants or renews the turn of {@code member}, unless another member has it. */
    boolean tryGrant(ServerId member, long now) {
        if (holder != null && !holder.equals(member) && now - renewedAtNanos < holdNanos) {
            return false;
        }
        holder = member;
        renewedAtNanos = now;
        return true;
    }
}
